# Prints the files that `etcd-triage watch` keeps in a folder, oldest first: plain files of its owner, with the recorder's names.
ring_files() {
  # shellcheck disable=SC2012 # only names without spaces pass
  ls -ln "$1/" 2>/dev/null | awk -v owner="$(owner_of "$1")" '/^-/ && $2 == 1 && $3 == owner && $(NF - 1) ~ /^[0-9:]+$/ { print $NF }' |
    grep -E '^ring-[0-9]{8}T[0-9]{6}Z\.(recording|recording\.gz|[0-9]+\.capture\.gz)$'
}

# shellcheck disable=SC2012 # the name is not read
owner_of() { ls -ldn "$1" 2>/dev/null | awk '{ print $3; exit }'; }

# Whether somebody other than its owner could have changed what a folder holds.
# shellcheck disable=SC2012 # the name is not read
is_open_to_others() { case $(ls -ldn "$1" 2>/dev/null | head -c 10) in l* | ?????w* | ????????w*) ;; *) return 1 ;; esac }

# Sets $ring to the folder with the newest recordings, or $no_ring to the reason why they are missing.
find_ring() {
  ring='' no_ring='' newest='' user=$(id -u)
  set -- @RING_OF_ROOT@ @RING_OF_USER@0 "@RING_OF_USER@$user" ${sudo_user:+"@RING_OF_USER@$sudo_user"}
  if [ -n "$given_ring" ]; then set -- "${given_ring%/}" && no_ring="@NO_RING@ $1"; fi
  for folder; do
    if [ ! -d "$root$folder" ]; then continue; fi
    # Anybody can create a folder in /var/tmp.
    case $given_ring$(owner_of "$root$folder") in 0 | "$user" | "$sudo_user") ;; *) [ -n "$given_ring" ] || continue ;; esac
    if is_open_to_others "$root$folder"; then
      if [ -n "$given_ring" ]; then no_ring="@UNSAFE_RING@ $folder"; fi
    elif [ ! -r "$root$folder" ]; then
      no_ring="@NOT_OWNER@ $folder"
    else
      last=$(ring_files "$root$folder" | tail -n 1)
      if [ -n "$last" ] && [ "$(printf '%s\n' "$newest" "$last" | sort | tail -n 1)" = "$last" ]; then ring=$folder newest=$last; fi
    fi
  done
}

# Copies the captures and then the recordings, each newest first, as long as they fit. The recorder has redacted them.
# A capture holds lines of the journal, and is redacted again because this release may know more secrets.
pack_ring() {
  find_ring
  its_when=always its_time=@RING_SECONDS@ its_keep=head:$((@RING_BYTES@ / 1024)) path=history/watch how='' member='' nobody=''
  if [ -z "$ring" ]; then
    if [ -n "$no_ring" ]; then row missed "$no_ring"; fi
    return
  elif [ -n "$dry$stop" ]; then
    row read "$ring"
    return
  fi
  ring_room=$((room * 3 / 4)) reads=$(printf '%s\n' "$ring" | json) kind=history
  if [ "$ring_room" -gt @RING_BYTES@ ]; then ring_room=@RING_BYTES@; fi
  capture_room=$((ring_room / 4))
  ring_files "$root$ring" >"$help/ring"
  for name in $(grep capture "$help/ring" | sort -r) $(grep recording "$help/ring" | sed 's/\.gz$//' | sort -r -u); do
    moment_of_file=${name#ring-}
    case $name in
      *capture*) path=history/captures/${moment_of_file%%.*}.txt left=$capture_room ;;
      *) path=history/watch-$moment_of_file left=$ring_room ;;
    esac
    now
    if [ -z "$stop" ] && [ "$now" -ge "$deadline_at" ]; then stop=deadline && hurry; fi
    case $stop in
      signal) left_out 'the collection was stopped before this could run' ;;
      deadline) left_out 'the deadline passed before this could run' ;;
      *) pack_ring_file "$root$ring/$name" ;;
    esac
  done
  if [ "$target" != - ]; then say "  history/watch: collected"; fi
}

pack_ring_file() {
  out=$work/nodes/$node/$path bytes=0
  if [ -e "$out" ]; then return; fi
  if [ "$left" -gt 0 ]; then
    [ -d "${out%/*}" ] || mkdir -p "${out%/*}"
    # A power failure leaves zeros in place of lines, and the file would be taken for binary.
    case $1 in *.gz) gzip -dc "$1" ;; *) if [ -f "$1" ] && [ ! -L "$1" ]; then cat "$1"; else gzip -dc "$1.gz"; fi ;; esac 2>/dev/null |
      head -c @RING_FILE_BYTES@ | tr -s '\000' | tr '\000' '#' |
      case $path in *captures*) cleaned "$path" ;; *) cat ;; esac >"$out" || unwritable
    bytes=$(($(wc -c <"$out")))
  fi
  if [ "$left" -le 0 ] || [ "$bytes" -gt "$left" ]; then
    # An older file that still fits would lie behind a gap.
    case $path in *captures*) capture_room=0 ;; *) ring_room=0 ;; esac
    rm -f "$out"
    left_out @NO_ROOM@
    return
  elif [ "$bytes" = 0 ]; then
    rm -f "$out"
    return
  fi
  case $path in *captures*) capture_room=$((capture_room - bytes)) ;; esac
  ring_room=$((ring_room - bytes)) room=$((room - bytes))
  if is_dropped "$path"; then
    ring_result='"state":"withheld","why":"@DROPPED@"'
  else
    sum_of "$out"
    all_bytes=$((all_bytes + bytes)) ring_result="\"state\":\"collected\",\"bytes\":$bytes${sum:+,\"sha256\":\"$sum\"}"
  fi
  printf '    {"path":"nodes/%s/%s","kind":"history","reads":[%s],%s},\n' "$node" "$path" "$reads" "$ring_result" >>"$help/rows" || unwritable
  is_heard
}

