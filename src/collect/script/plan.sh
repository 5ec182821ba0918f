# ---------------------------------------------------------------- 6 The plan: every command and file

# shellcheck disable=SC2016 # what the names stand for is filled in row by row
rows='
@ROWS@'

# Runs the table. Each variable holds one value per line, so values may contain spaces.
the_plan() {
  blanks=$IFS how='' values=''
  clean_words=$(printf '%s\n' "$rows" | awk '$1 != "#" { for (i = 8; i <= NF; i++) if (!seen[$i]++) print $i }' | json)
  IFS=$newline
  set -f
  for line in $rows; do
    IFS=' '
    # shellcheck disable=SC2086 # columns
    set -- $line
    if [ "$1" = '#' ]; then continue; fi
    each=$1 its_when=$2 its_path=$3 its_time=$4 its_keep=$5 its_how=$6
    shift 6
    its_words=$*
    IFS=$blanks nobody=''
    eval "given=\$${each#*,} values=\$${each%,*}"
    if [ -z "$given" ] || [ -z "$values" ]; then continue; fi
    case $each in members* | *,members) name_members ;; esac
    IFS=$newline
    for it in $values; do
      IFS=$blanks member=''
      case $each$it in members*[0-9]' '*) member=${it%% *} it=${it#* } ;; esac
      # A wrong password must be tried only once.
      case $its_when$login in unserved?*) queue=${member:-login} ;; *) queue=$member ;; esac
      case $its_path in *\$name*) name=$(unit_name "$it") ;; esac
      if [ "$its_when$dry" = after ]; then await "$interval_at"; fi
      take_finished
      eval "path=$its_path how=$its_how"
      if is_for_background; then in_background; else await_turn && this_row; fi
      set -f
    done
    set -f
  done
  IFS=$blanks
  finish_background
  set +f
  pack_ring
}

# Collects the current row for the value $it.
this_row() {
  IFS=$newline
  eval "path=$its_path how=$its_how; set -- $its_words"
  IFS=$blanks
  set +f
  case $1 in
    get) get "$2" ;;
    get_peer) shift && get_peer "$@" ;;
    ask) shift && ask "$@" ;;
    ask2) shift && ask2 "$@" ;;
    ask_members) shift && ask_members "$@" ;;
    etcdctl) by_etcdctl 3 '' "$2" ;;
    inspect) inspect "$2" ;;
    printed) printed "$2" ;;
    *) row "$@" ;;
  esac
}

# Replaces the placeholder for the other members in the current row with their URLs, or sets $nobody to the reason why it stays.
name_members() {
  asked_members=$members it='' member=''
  take_finished
  if [ -n "$dry$stop" ] || { [ "$its_when" = unserved ] && is_health_known; }; then return; fi
  set +f
  find_members
  set -f
  found_urls=$(member_urls "${each#*,}" "$given")
  if [ -z "$found_urls" ]; then
    if [ "$its_when" = unserved ]; then nobody=@UNNAMED@; else nobody=@NONE_LISTED@; fi
  elif [ "${each#*,}" = members ]; then
    asked_members=$(printf '%s\n' "$found_urls" | sed 's/.* //' | tr '\n' ,)
  else
    values=$found_urls
    # Reading the logs has delayed these samples, and rates need some seconds between two.
    now
    if [ "$each$its_when" = members_metricsalways ] && [ "$interval_at" -lt $((now + interval * 2 / 3)) ]; then interval_at=$((now + interval * 2 / 3)); fi
  fi
}

# Sets the variables that the table uses.
# shellcheck disable=SC2034 # the rows use them
name_values() {
  host=$host_name url=${urls%%"$newline"*} metrics_url=${metrics_urls%%"$newline"*} version='' versions=version
  client_port=${url##*:}
  case $client_port in '' | *[!0-9]*) client_port='' ;; esac
  find_ports
  if is_port_taken; then own_peer='' members_peer=''; fi
  peer_port=${own_peer##*:}
  case $peer_port in '' | *[!0-9]*) peer_port=2380 ;; esac
  http_url=${http_urls%%"$newline"*}
  more_http_urls=$(printf '%s\n' "$http_urls" | sed 1d) more_metrics_urls=$(printf '%s\n' "$metrics_urls" | sed 1d)
  if [ "$metrics_url" = "$http_url" ]; then version=version; fi
  for more in $more_http_urls; do versions=$versions+version-$(file_name "$more"); done
  no_login='' no_moment='' no_data_dir='' or_file='' at_revision=${dry:+--rev=REVISION} own_pid=$first_pid no_process='' processes='' only_strangers=''
  if [ -z "$login" ]; then no_login=yes; fi
  if [ -z "$moment" ]; then no_moment=yes; fi
  window=${since:+--since=$since}$newline${until:+--until=$until}
  journalctl=journalctl$newline--no-pager$newline-o${newline}short-iso$newline${journal:+--directory=$journal}
  etcd_logs=$(container_logs etcd) server_logs=$(container_logs kube-apiserver) system_logs=$(system_logs) engine_logs='' unseen_pid=''
  if [ -z "$etcd_logs" ]; then etcd_logs=${stored_container:+$stored_container/${stored_container##*/}-json.log}; fi
  own_log=${own_files%%"$newline"*} more_own_logs=$(printf '%s\n' "$own_files" | sed 1d)
  if [ -n "$own_files$etcd_logs" ]; then or_file=optional; fi
  if [ -z "$etcd_logs" ] && [ -n "$container" ]; then engine_logs=$(engine_logs | tr ' ' '\n'); fi
  if [ -n "$first_pid" ] && [ -z "$own_files$embedded$unit$container" ] && at=$root/proc/$first_pid/fd/2 && [ -L "$at" ] && ! readlink "$at" >/dev/null; then
    unseen_pid=$first_pid
  fi
  hidden_data_dir='' stat_format=@STAT_FORMAT@ instance=/proc/${first_pid:-self}/mountinfo instance_lines=$(instance_lines)
  if [ -z "$named$data_dir" ]; then no_data_dir=@NO_DATA_DIR@; elif [ -z "$data_dir" ]; then hidden_data_dir=@IN_STOPPED_CONTAINER@; fi
  briefly "$help/copies" data_files
  data_files=$(cat "$help/copies")
  if [ -n "$embedded" ]; then own_pid=''; fi
  if [ -z "$own_pid" ]; then no_process=@NO_PROCESS@; fi
  if [ -n "$kept_pids" ]; then
    processes=-p$newline$kept_pids
  elif [ -z "$strangers" ]; then
    processes=-C${newline}etcd
  else
    only_strangers=@NO_OWN_PROCESS@
  fi
  for name in config-file cert-file trusted-ca-file peer-cert-file peer-trusted-ca-file; do
    if setting "$name"; then reached; fi
    eval "$(printf '%s' "$name" | tr - _)=\$value"
  done
}

# get URL: fetches it with curl, or with wget if curl is missing or unfit.
get() {
  its_url=$1 tls='' unfit=''
  case $its_url in https://*) tls=yes ;; esac
  if [ -n "$tls" ] && is_beyond_curl "$cert"; then unfit=@NO_EC_KEYS@; fi
  if { [ -z "$unfit" ] && program curl; } || ! program wget; then
    set -- curl -q -sS --noproxy '*' --connect-timeout @DIAL_WHOLE@ --max-time @COMMAND_WHOLE@
    if [ -n "$tls" ]; then
      set -- "$@" ${cacert:+--cacert "$cacert"} ${cert:+--cert "$cert"} ${key:+--key "$key"} ${insecure:+--insecure}
    fi
    set -- "$@" "$its_url"
  elif is_busybox; then
    # Debian's BusyBox 1.35 crashes on -T, so the row's time limit has to end the request.
    set -- wget -q -Y off -O - "$its_url"
  else
    set -- wget -nv --no-proxy --tries=1 --content-on-error --connect-timeout=@DIAL_WHOLE@ --read-timeout=@COMMAND_WHOLE@
    if [ -n "$tls" ]; then
      set -- "$@" ${cacert:+"--ca-certificate=$cacert"} ${cert:+"--certificate=$cert"} ${key:+"--private-key=$key"} ${insecure:+--no-check-certificate}
    fi
    set -- "$@" -O - "$its_url"
  fi
  # Metrics may have a separate URL that needs no certificate.
  for own in $urls; do case $its_url in "$own"*) tls=yes ;; esac done
  case $each$has_separate_http in members_http | members_v2 | members_metrics) tls=yes ;; esac
  if [ -n "$tls" ]; then denial=$denied; fi
  if [ -n "$tls" ] && [ -z "$denied" ] && [ -n "$barred" ]; then
    row missed "$barred"
  elif [ -n "$unfit" ] && [ "$1" = curl ]; then
    row missed "$unfit"
  else
    row run "$@"
  fi
}

# get_peer [FLAG] URL: fetches a peer URL with the certificate that this host's member shows to its peers.
get_peer() {
  its_flag=''
  if [ $# -gt 1 ]; then its_flag=$1 && shift; fi
  case $own_peer in
    https://*) set -- --cacert "$peer_ca" --cert "$peer_cert" --key "$peer_key" ${insecure:+--insecure} ${its_flag:+"$its_flag"} @HTTP_1_1@ "$1" ;;
    *) set -- ${its_flag:+"$its_flag"} "$1" ;;
  esac
  row run curl -q -sS --noproxy '*' --connect-timeout @DIAL_WHOLE@ --max-time @COMMAND_WHOLE@ "$@"
}

is_busybox() { case $(readlink -f "$file" 2>/dev/null) in */busybox*) ;; *) return 1 ;; esac }

# ask ARGS..., ask2 ARGS...: runs etcdctl with API 3 or 2 and the connection flags.
ask() {
  its_endpoints=--endpoints=$endpoints
  case $how in
    *voters*)
      if [ -n "$voters" ] && ! is_shadowed --endpoints; then
        its_endpoints=''
        for word in "$@"; do
          shift
          if [ "$word" = --cluster ]; then word=--endpoints=$voters; fi
          set -- "$@" "$word"
        done
      fi
      ;;
  esac
  by_etcdctl 3 "$login" ${its_endpoints:+"$its_endpoints"} ${ctl_cacert:+"--cacert=$ctl_cacert"} ${ctl_cert:+"--cert=$ctl_cert"} ${ctl_key:+"--key=$ctl_key"} \
    ${insecure:+--insecure-skip-tls-verify} --dial-timeout=@DIAL_MS@ --command-timeout=@COMMAND_MS@ "$@"
}
ask_members() {
  own_endpoints=$endpoints endpoints=${asked_members%,}
  ask "$@"
  endpoints=$own_endpoints
}
ask2() {
  by_etcdctl 2 "$login" "--endpoints=$endpoints" ${ctl_cacert:+"--ca-file=$ctl_cacert"} ${ctl_cert:+"--cert-file=$ctl_cert"} \
    ${ctl_key:+"--key-file=$ctl_key"} --timeout=@DIAL_WHOLE@s --total-timeout=@COMMAND_WHOLE@s "$@"
}

# by_etcdctl API LOGIN WORDS...: runs the host's etcdctl, or the one in etcd's container. A single word does not contact etcd.
by_etcdctl() {
  api=$1 its_login=$2 cri_config=''
  shift 2
  if [ $# -gt 1 ]; then asks=yes; else asks=''; fi
  by_docker='' by_env='' its_variables=''
  if [ "$asks$api" = yes3 ]; then
    by_docker=$unset_by_docker by_env=$unset_by_env its_variables=$kept_variables
    for word; do shift && if ! is_shadowed "$word"; then set -- "$@" "$word"; fi; done
  fi
  if has_word "$its_variables" ETCDCTL_ENDPOINTS && { [ "$each" = host,members ] || [ -n "$this_host_only" ]; }; then
    set -- skipped @FIXED_ENDPOINTS@
  elif [ -n "$cri" ] && [ -n "$its_login" ]; then
    set -- missed 'crictl cannot pass on a user name and password'
  elif [ "$cri$api" = yes2 ]; then
    set -- skipped 'crictl cannot tell etcdctl to use API version 2'
  elif [ -n "$asks" ] && [ -n "$barred" ] && [ -z "$denied" ] && ! has_word "$its_variables" ETCDCTL_CERT; then
    set -- missed "$barred"
  elif [ -n "$cri" ]; then
    api=none cri_config=$cri_file
    # shellcheck disable=SC2086 # words
    set -- run $enter $by_env etcdctl "$@"
  elif [ -n "$enter" ]; then
    variable=ETCDCTL_USER
    if [ "$api" = 2 ]; then variable=ETCDCTL_USERNAME; fi
    # Pass only the variable names: the engine forwards the values from its own environment.
    # shellcheck disable=SC2086 # words
    set -- run ${enter% "$container"} -e ETCDCTL_API ${its_login:+-e "$variable"} $by_docker "$container" $by_env etcdctl "$@"
  else
    if [ -n "$asks" ]; then denial=$denied; fi
    # Use the full path if a shell would not find etcdctl, so that the commands in the report do too.
    its_program=etcdctl
    if program etcdctl; then
      file=${file#"$root"}
      case :$searched: in *:"${file%/*}":*) ;; *) its_program=$file ;; esac
    fi
    set -- run "$its_program" "$@"
  fi
  row "$@"
  api='' cri_config=''
}

# printed PID: reads the file that the process logs to, which this user may not see. A pipe is not read: that would take data from its reader.
printed() {
  denial="this user is not allowed to see where process $1 writes its log"
  row run sh -c "f=\$(readlink /proc/$1/fd/2) && [ -f \"\$f\" ] && cat \"\$f\""
}

# Prints the command that shows the log of etcd's container with timestamps.
engine_logs() {
  case $engine in
    cri) for words in 'crictl' 'k3s crictl' 'nerdctl -n k8s.io' 'docker'; do can_ask "${words%% *}" && break; words=''; done ;;
    *) if can_ask "$engine"; then words=$engine; else words=''; fi ;;
  esac
  if [ -n "$words" ]; then echo "$words logs --timestamps $container"; fi
}

# ---------------------------------------------------------------- 7 The archive and the main flow

finish() {
  trap '' INT TERM HUP
  remove_dropped
  now
  host_json=$(printf '%s\n' "$host_name" | json)
  {
    printf '{\n  "format": "%s",\n  "tool": {"name": "etcd-triage script", "version": "%s"},\n' '@FORMAT@' '@VERSION@'
    printf '  "collection": "%s",\n  "host": %s,\n  "started": "%s",\n  "finished": "%s",\n' "$collection" "$host_json" "$started" "$(stamp)"
    if [ -n "$stop" ]; then printf '  "ended_by": "%s",\n' "$stop"; fi
    if [ -n "$to_redact" ]; then printf '  "to_redact": [%s],\n' "$to_redact"; fi
    printf '  "found": [%s],\n' "$(json <"$help/found")"
    printf '  "cost": {"seconds": %d.%02d, "commands": %d, "bytes": %d},\n' $(((now - began_all) / 100)) $(((now - began_all) % 100)) "$commands" "$all_bytes"
    printf '  "rows": [\n'
    sed -e '$s/,$//' "$help/rows"
    printf '  ]\n}\n'
  } >"$work/manifest.json" || unwritable
  mv "$work" "$place/$bundle" && packed=$place/$bundle || return 4
  if ! program tar; then
    say "tar is missing: the bundle is left as the folder $packed"
    packed='' help_only=yes
  elif program gzip; then
    seal gzip -c || return 4
  else
    say 'gzip is missing: the bundle is not compressed'
    ending=.tar
    seal cat || return 4
  fi
  last_words
  if [ "$missing" -gt "$journal_errors" ] || [ -n "$stop" ]; then return 3; fi
}

# Says where the bundle is, what it lacks, and what to do with it.
last_words() {
  sealed=BUNDLE
  if [ "$target" != - ]; then
    sealed=$place/$bundle${packed:+$ending}
    say "the bundle: $sealed${help_only:+ (a folder)}"
    if [ "${sudo_user:-0}" != 0 ] && [ -f "$sealed" ] && [ "$(owner_of "$sealed")" = 0 ]; then
      say 'in this folder only root can read it. To get a copy of your own:'
      say "  sudo install -m 600 -o $(shell_word "$sudo_user") $(shell_word "$sealed") /var/tmp/"
    fi
    if [ -z "$to_redact" ]; then say 'it is an ordinary archive: review it before you send it. To repack and diagnose it: etcd-triage collect --from BUNDLE'; fi
  fi
  if [ -n "$unread_files" ]; then tell "$unread_files"; fi
  if [ "$missing" -gt 0 ]; then tell "$missing rows are missing; manifest.json says why"; fi
  if [ "$(id -u 2>/dev/null)" != 0 ] && grep -qs '"state":"denied"' "$help/rows"; then
    tell 'this user is not allowed to read some of the evidence: run the script again as root'
  fi
  if [ -n "$to_redact" ]; then
    say "$redact_advice"
    say "  etcd-triage collect --from $(shell_word "$sealed") $redact_flags"
  fi
}

# Gives the archive to the user who ran sudo, if the folder is that user's own, or everybody's like /tmp.
hand_over() {
  case $sudo_user in '' | *[!0-9]*) return ;; esac
  case $(stat -c %u:%a "$place/.") in "$sudo_user":* | *:1777) chown -h "$sudo_user" "$place/$bundle$ending" ;; esac
}

# Writes the archive, manifest first. The final name appears only once the archive is complete.
seal() {
  archive() { (cd "$place" && tar -cf - "$bundle/manifest.json" "$bundle/nodes" 2>/dev/null && echo fine >"$help/tar") | "$@"; }
  if [ "$target" = - ]; then
    archive "$@" && [ -s "$help/tar" ]
    return
  fi
  if archive "$@" >"$place/$bundle.partial" && [ -s "$help/tar" ] && mv "$place/$bundle.partial" "$place/$bundle$ending"; then
    hand_over 2>/dev/null
    return 0
  fi
  rm -f "$place/$bundle.partial"
  unwritable
}

# shellcheck disable=SC2317 # a trap runs it
clean_up() {
  if [ -n "$listener" ]; then kill "$listener" 2>/dev/null; fi
  end_background
  if [ -n "$help" ]; then rm -rf "$work" "$work.help"; fi
  if [ -n "$packed" ]; then rm -rf "$packed"; fi
}

# The first signal ends the current row and packs the evidence so far; a later one aborts. Signals close together count as one, because
# `timeout` signals both the shell and its group.
# shellcheck disable=SC2317 # a trap runs it
asked() {
  trap '' INT TERM HUP
  # Preserve $now, which the interrupted code may be about to use.
  time_before=$now
  now
  asked_now=$now now=$time_before
  trap asked INT TERM HUP
  if [ "$stop" != signal ]; then
    stop=signal asked_at=$asked_now
    tell 'stopping: packing the evidence collected so far; press Ctrl-C again to stop immediately'
    hurry
  elif [ $((asked_now - asked_at)) -gt 30 ]; then
    end_child KILL
    if [ -n "$dog" ]; then kill "$dog" 2>/dev/null; fi
    clean_up
    tell 'stopped immediately: no files were kept'
    exit 130
  fi
}

# Restores normal priority, so that the archive is finished in time. Only root can do that.
hurry() { renice -n 0 -p $$ >/dev/null 2>&1; }

# Reduces the environment to PATH, HOME, TZ and the C locale, without proxy settings or secrets.
own_environment() {
  login=''
  if [ -n "${ETCDCTL_USER:-}" ]; then
    case $ETCDCTL_USER in *:*) login=$ETCDCTL_USER ;; *) login=$ETCDCTL_USER:${ETCDCTL_PASSWORD:-} ;; esac
  fi
  # The variables of the shell are usually those of the main etcd.
  if [ -n "$given_instance" ]; then unset ETCDCTL_ENDPOINTS ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY; fi
  endpoints_from=flag
  if [ -z "$given_endpoints" ] && [ -n "${ETCDCTL_ENDPOINTS:-}" ]; then given_endpoints=$ETCDCTL_ENDPOINTS endpoints_from=ETCDCTL_ENDPOINTS; fi
  given_cacert=${given_cacert:-${ETCDCTL_CACERT:-}} given_cert=${given_cert:-${ETCDCTL_CERT:-}} given_key=${given_key:-${ETCDCTL_KEY:-}}
  searched=${PATH:-}:$usual_folders
  folders=$(printf '%s:%s\n' "$searched" "$more_folders" | tr ':' '\n' | grep '^/' | awk '!seen[$0]++' | tr '\n' ':')
  folders=${folders%:}
  tmp=${TMPDIR:-} sudo_user=${SUDO_UID:-}
  for variable in $(env | sed -n 's/^\([A-Za-z_][A-Za-z0-9_]*\)=.*/\1/p'); do
    case $variable in PATH | HOME | TZ | PWD | SHLVL | _) ;; *) unset "$variable" ;; esac
  done
  PATH=$folders LC_ALL=C
  export PATH LC_ALL
}

# Whether a folder has enough space. The data is on disk twice, and a reserve stays free.
has_room() {
  # shellcheck disable=SC2086 # a word or none
  briefly "$help/disk" $session df -P -k "$1"
  disk=$(awk 'NR == 2 && $2 ~ /^[0-9]+$/ && $4 ~ /^[0-9]+$/ { print $2, $4 }' "$help/disk")
  [ -n "$disk" ] || return 0
  tenth=$((${disk% *} * 1024 / 10)) free=$((${disk#* } * 1024))
  if [ "$tenth" -gt "$keep_free" ]; then tenth=$keep_free; fi
  spare=$(((free - tenth) / 2))
  if [ "$spare" -lt @LEAST@ ]; then return 1; fi
  if [ "$spare" -lt "$room" ]; then room=$spare; fi
  if [ $((room / 2)) -lt "$log_room" ]; then log_room=$((room / 2)); fi
}

choose_place() {
  ending=.tar.gz
  bundle=etcd-triage_$(file_name "$host_name" | sed 's/^\(.\{1,40\}\).*/\1/')_$(date -u +%Y%m%dT%H%M%SZ)${to_redact:+@NAME_MARK@}
  case $target in
    *.tar.gz)
      place=${target%/*} bundle=${target##*/}
      if [ "$place" = "$target" ]; then place=.; fi
      bundle=${bundle%.tar.gz}
      if [ -e "$target" ]; then say "$target already exists: choose another file name" && exit 2; fi
      set -- "$place"
      ;;
    - | '') set -- ${tmp:+"$tmp"} /var/tmp /tmp /dev/shm ;;
    *) set -- "$target" ;;
  esac
  if [ -z "$target$dry" ]; then set -- . "$@"; fi
  for place; do
    if [ -d "$place" ] && [ -w "$place" ]; then
      place=$(cd "$place" && pwd)
      number=1 base=$bundle
      while [ $number -lt 100 ]; do
        work=$place/$bundle.unfinished
        if [ ! -e "$place/$bundle$ending" ] && [ ! -e "$place/$bundle" ] && mkdir "$work" 2>/dev/null; then
          mkdir "$work.help" && help=$work.help && has_room "$place" && return 0
          rm -rf "$work" "$work.help"
          help=''
          break
        fi
        number=$((number + 1))
        bundle=$base-$number
      done
      bundle=$base
    fi
  done
  say 'no folder is writable and has enough space; choose another location with -o, or stream the bundle to another disk: -o - >/mnt/usb/bundle.tar.gz'
  exit 4
}

# Lets the receiver request a partial bundle by writing `stop` to standard input, because its signals do not reach this host.
listen() { while read -r word; do if [ "$word" = stop ]; then kill -TERM $$; fi; done; }

main() {
  listener='' withheld_words='' denial='' refused=0 asked_for_version=0 login_refused='' login_wanted='' has_users=''
  dry='' target='' stop='' dog='' packed='' help='' help_only='' unread_files='' missing=0 journal_errors=0 commands=0 all_bytes=0
  server_version='' client_version='' version_name='' largest_db='' has_journal='' has_cron='' slow_ms=0 quick_etcdctl='' quick_metrics='' quick_http=''
  api='' cri_config='' silent=' ' has_healthy='' is_learner='' voters='' looked='' listed='' has_version='' stalled='' answering=' ' refusing=' '
  background='' pending='' started_rows=0 is_background='' manifest_rows=rows it='' member='' its_login=''
  # getopts knows no long flags.
  for word; do
    shift
    case $word in --instance) set -- "$@" -i ;; --instance=*) set -- "$@" -i "${word#*=}" ;; *) set -- "$@" "$word" ;; esac
  done
  while getopts i:no: flag; do
    case $flag in i) given_instance=$OPTARG ;; n) dry=yes ;; o) target=$OPTARG ;; *) exit 2 ;; esac
  done
  own_environment
  host_name=$(uname -n)
  node=$(file_name "$host_name")
  collection=$(od -An -N8 -tx1 /dev/urandom 2>/dev/null | tr -d ' \n')
  hasher='' session=''
  for program in sha256sum shasum openssl busybox; do if program $program; then hasher=$program && break; fi; done
  if program setsid; then session=setsid; fi
  if [ -z "$since$until$moment" ]; then since=@$(($(date +%s) - 86400)); fi
  trap clean_up EXIT
  trap asked INT TERM HUP
  trap 'exit 130' PIPE
  choose_place
  shared=$help
  if [ "$target" = - ]; then
    exec 6<&0
    listen <&6 >/dev/null 2>&1 &
    listener=$!
    exec 6<&-
  fi
  started=$(stamp)
  now
  began_all=$now deadline_at=$((now + seconds_in_all * 100)) interval_at=$((now + interval))
  # Lower the CPU and I/O priority, if permitted.
  renice -n 10 -p $$ >/dev/null 2>&1
  if program ionice; then ionice -c 3 -p $$ 2>/dev/null; fi
  : >"$help/rows"
  printf 'host: %s\n' "$host_name" >"$help/found"
  # Strings that identify lines about starts, stops and similar events, each followed by ~.
  tr '~' '\n' <<'END' | grep . >"$help/landmarks"
@LANDMARKS@
END
  find_definitions
  # An etcd that crashes at each start can end while it is read, and would hide its unit or container.
  for _ in 1 2 3 4 5; do
    find_processes
    choose_instance
    at=$root/proc/$first_pid
    if [ -z "$first_pid" ] || { [ -d "$at" ] && is_member; }; then break; fi
  done
  if [ -n "$given_instance" ]; then note "instance: $given_instance (flag)"; fi
  describe_choice >>"$help/found"
  if [ -n "$kept_pids" ]; then note "etcd: ${embedded:+within }process $(printf '%s' "$kept_pids" | sed 's/,/, /g')"; else note 'etcd: no process found'; fi
  if [ -n "$defined_by" ]; then note "defined by: $defined_by"; fi
  for pid in $strangers; do note "process $pid is left out: it serves other URLs, belongs to another cluster, or has its own network namespace"; done
  if [ -n "$container" ]; then note "container: $container ($engine)"; fi
  find_patroni
  read_files
  find_ways
  find_api_server
  find_logs
  find_setup 2>/dev/null
  find_history
  name_values
  if [ -n "$dry" ]; then
    cut_secrets <"$help/found" | sed 's/^/# /'
    the_plan
    exit 0
  fi
  tell "$(cut_secrets <"$help/found")"
  the_plan
  finish
  exit
}

