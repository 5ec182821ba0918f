# ---------------------------------------------------------------- 4 Running, limiting and recording a row

# row run|read|excerpt|missed|skipped WORDS...: collects one row of the table in section 6, which explains the columns.
row() {
  when=$its_when within=$its_time keep=${its_keep%:*} cap=$((${its_keep#*:} * 1024)) kind=${path%%/*} does=$1 its_needs=''
  shift
  case $kind$does in logsread) kind=log does=logs ;; logs*) kind=log ;; esac
  case $how$does in *runs*read) does=logs ;; esac
  case $how in *needs=*) its_needs=${how#*needs=} ;; esac
  case $how in *optional*) absent=skipped ;; *) absent='not found' ;; esac
  state='' why='' code='' signal='' begun='' ms='' bytes='' sum='' err_bytes='' err_sum='' cut=''
  its_denial=$denial denial=''
  if [ -n "$dry" ]; then
    dry_row "$@"
    return
  fi
  out=$work/nodes/$node/$path err=$work/nodes/$node/$path.stderr
  now
  if [ -z "$stop" ] && [ "$now" -ge "$deadline_at" ]; then stop=deadline && hurry; fi
  case $stop in
    signal) left_out 'the collection was stopped before this could run' ;;
    deadline) left_out 'the deadline passed before this could run' ;;
    *)
      row_now "$@"
      withhold_dropped
      write_row "$@"
      restore_result
      ;;
  esac
}

# Records a row that is skipped after a stop. Dozens may follow and they delay the archive, so this starts no program.
left_out() {
  printf '    {"path":"nodes/%s/%s","kind":"%s","state":"skipped","why":"%s"},\n' "$node" "$path" "$kind" "$1" >>"$help/$manifest_rows" || unwritable
}

settle() { state=$1 why=$2; }

row_now() {
  stand_back
  least_room
  against
  if [ -n "$why" ]; then
    state=skipped
    return
  elif is_in_vain; then
    silent="$silent$path "
    settle 'timed out' "not asked, because there was no answer for $in_vain"
    return
  elif is_refused "$@"; then
    return
  elif [ "$cap" -le 0 ]; then
    settle skipped @NO_ROOM@
    return
  elif [ -n "$its_denial" ]; then
    settle denied "$its_denial"
    return
  elif [ "$does" = missed ]; then
    settle 'not found' "$1"
    return
  elif [ "$does" = skipped ]; then
    settle skipped "$1"
    return
  elif [ "$does" = figures ]; then
    if [ -n "$first_pid" ] && [ -d "$root/proc/$first_pid" ]; then settle skipped @RUNNING@; else settle skipped @CANNOT_READ_FILES@ && unread_files=$why; fi
    return
  elif [ "$does" = run ] && ! program "${1##*/}"; then
    settle "$absent" "there is no $1 in PATH or the usual folders"
    return
  fi
  [ -d "${out%/*}" ] || mkdir -p "${out%/*}"
  begun=$(stamp) began_at=$now
  attend "$@"
  # curl before 7.33, as on CentOS 7, refuses this flag and speaks only HTTP/1.1.
  case $code$how in
    2*peer*) if grep -q -e '@HTTP_1_1@.*unknown' "$out" "$err" 2>/dev/null; then
      for word; do shift && if [ "$word" != @HTTP_1_1@ ]; then set -- "$@" "$word"; fi; done
      attend "$@"
    fi ;;
  esac
  # A new file of some bytes needs room, where one more line of an old one may need none.
  if [ -e "$help/full" ] || ! echo >"$help/room" || ! rm "$help/room"; then unwritable; fi
  now
  ms=$(((now - began_at) * 10))
  tidy
  if [ "$does" = run ]; then judge "$1"; else judge_read; fi
  if [ "$bytes" = 0 ]; then bytes=''; fi
  if [ -n "$cut" ] && [ "$state" = collected ]; then state=truncated; fi
  heed_silence
  take_note
}

# Lowers $cap to fit the remaining total and log budgets. A single log must not use up the space that other rows need.
least_room() {
  left=$room
  case $kind in journal | log) if [ "$log_room" -lt "$left" ]; then left=$log_room; fi ;; esac
  third=$((room / 3))
  if [ "$third" -lt 1048576 ]; then third=1048576; fi
  if [ "$left" -gt "$third" ]; then left=$third; fi
  # The answers of all members can arrive at once, before any of them is counted.
  if [ -n "$member" ] && [ "$left" -gt $((room / @MOST_MEMBERS@)) ]; then left=$((room / @MOST_MEMBERS@)); fi
  if [ "$cap" -gt "$left" ]; then cap=$left; fi
}

# Whether none of the rows that this one needs got a response.
is_in_vain() {
  in_vain=''
  [ "$silent" != ' ' ] || return 1
  for needed in $(printf '%s' "$its_needs" | tr + ' '); do
    needed=$(printf '%s' "$silent" | tr ' ' '\n' | grep "/${needed}[.]")
    if [ -z "$needed" ]; then return 1; fi
    in_vain="${in_vain:+$in_vain and }${needed%%"$newline"*}"
  done
  [ -n "$in_vain" ]
}

# Whether etcd has already rejected this certificate or login. It logs each attempt, and the next diagnosis would read those lines.
is_refused() {
  [ "$does" = run ] || return 1
  case "$how $*" in
    # Peer URLs get another certificate.
    peer,*) ;;
    *https://*) if [ "$refused" -gt 0 ] && [ "$refused" = "$asked_for_version" ]; then settle failed @CERTIFICATE_WHY@ && return; fi ;;
  esac
  case $refusing in *" $it "*) settle failed @HANDSHAKE_WHY@ && return ;; esac
  if [ "$kind" = etcdctl ] && [ -n "$its_login$login_refused" ] && [ "$login_refused" = yes ]; then settle failed @LOGIN_WHY@ && return; fi
  if [ "$kind" = etcdctl ] && [ -n "$login_wanted" ]; then
    # A health check reads a key, and etcd logs the refusal as an error.
    case " $* " in *' health '*) settle failed @NO_USER_WHY@ && return ;; esac
  fi
  return 1
}

# Records a missing response or a rejection. A quick failure is cheap to retry, so it does not count as a missing response.
heed_silence() {
  case $member$path in http/version*) asked_for_version=$((asked_for_version + 1)) ;; esac
  said() { cat "$out" "$err" 2>/dev/null | tr '[:upper:]' '[:lower:]' | grep -q "$@"; }
  if [ "$path" = etcdctl/login.txt ] && said @NO_USER@; then login_wanted=yes; fi
  case $state in failed | 'timed out') ;; *) return ;; esac
  case $member$path in http/version*) if said @CERTIFICATE_REFUSED@; then refused=$((refused + 1)); fi ;; esac
  if [ -n "$member" ] && said @CERTIFICATE_REFUSED@ @CERTIFICATE_INVALID@; then refusing="$refusing$it "; fi
  if [ "$kind" = etcdctl ] && said @LOGIN_REFUSED@; then login_refused=yes; fi
  if [ "$ms" -ge @SLOW_MS@ ]; then cat "$out" "$err" 2>/dev/null | grep -q @ANSWERS@ || silent="$silent$path "; fi
}

# Backs off if etcd's last response was much slower than its fastest one.
stand_back() {
  case $is_background$kind in etcdctl | metrics | http) ;; *) return ;; esac
  # Waiting does not help a member that does not respond at all.
  if [ "$slow_ms" -gt 0 ] && [ -n "$came" ]; then
    if [ "$slow_ms" -gt 5000 ]; then slow_ms=5000; fi
    await $((now + slow_ms / 10))
  fi
}

# Waits until the given value of $now.
await() {
  now
  while [ "$now" -lt "$1" ] && [ -z "$stop" ] && [ "$now" -lt "$deadline_at" ]; do
    if [ $(($1 - now)) -ge 100 ]; then sleep 1; else sleep "0.$(printf %02d $(($1 - now)))" 2>/dev/null || sleep 1; fi
    is_heard
    now
  done
}

# Sets $why if the row does not apply.
against() {
  case $when in
    api3 | voter)
      if older 3000; then
        why="$version_name does not know API version 3"
      elif [ "$when$is_learner" = voteryes ]; then
        why=@LEARNER@
      fi
      ;;
    api2)
      if ! older 3004; then why="the v2 API is queried only before etcd 3.4, and this is ${version_name:-of unknown version}"; fi
      ;;
    unserved) if is_health_known; then why=@SERVED@; fi ;;
    unlisted) if [ -n "$listed" ]; then why=@LISTED@; fi ;;
    doubt) case $stalled$answering in " "*" $member "* | " $member "*) [ -z "$client_version$has_version$listed" ] || why=@ANSWERED@ ;; esac ;;
    nojournal) if [ -n "$has_journal" ]; then why="the journal has etcd's lines"; fi ;;
    nocron) if [ -n "$has_cron" ]; then why=@HAS_CRON@; fi ;;
    small | users)
      if older 3003; then
        why="$version_name cannot hash keys"
      elif [ "$when" = users ]; then
        if [ -z "$has_users" ]; then why='no metrics show that etcd has users'; fi
      elif [ -n "$is_learner" ]; then
        why=@LEARNER@
      elif [ "$slow_ms" -gt 0 ]; then
        why="etcd answers slowly: $slow_ms ms"
      elif [ -n "$stalled" ] && [ -z "$has_healthy" ]; then
        why=@STALLED@
      elif [ -n "$deep" ]; then
        return
      elif [ -z "$largest_db" ]; then
        why='the members did not report their database sizes'
      elif [ "$largest_db" -gt @SMALL_DATABASE@ ]; then
        why="a database with $((largest_db / 1048576)) MiB in use is too large to be read as a whole"
      fi
      ;;
  esac
  why=${why:-$nobody}
}

# Whether etcd or etcdctl is known to be older than a version: 3004 is 3.4.
older() {
  if [ -n "$server_version" ] && [ "$server_version" -lt "$1" ]; then return 0; fi
  [ -n "$client_version" ] && [ "$client_version" -lt "$1" ]
}

# Runs or reads a row within its timeout. Uses its own watchdog, since `timeout` may be missing: SIGTERM, then SIGKILL, children included.
attend() {
  rm -f "$help"/pid "$help"/code "$help"/late "$help"/count "$help"/error "$err"
  limit=$(((deadline_at - now) / 100))
  if [ "$within" -lt "$limit" ]; then limit=$within; fi
  (
    { { start "$@" 2>&3 3>&- | kept 3>&- >"$out"; } 3>&1 | keep_complaints; }
  ) </dev/null 2>/dev/null &
  all=$!
  watchdog "$limit" "$all" </dev/null 3>&2 >/dev/null 2>&1 &
  dog=$!
  if [ "$stop" != signal ]; then wait "$all"; fi
  if [ "$stop" = signal ]; then
    end_child TERM
    naps=0
    while [ ! -e "$help/code" ] && [ $naps -lt 10 ]; do
      naps=$((naps + 1))
      sleep 0.1 2>/dev/null || { sleep 1 && naps=10; }
    done
    end_child KILL
    wait "$all"
  fi
  kill "$dog" 2>/dev/null
  wait "$dog" 2>/dev/null
  dog='' code=''
  read -r code 2>/dev/null <"$help/code"
}

# Stores the redacted start of standard error. Most rows have none, and starting the redaction costs more than their command.
keep_complaints() {
  # The dot preserves the final newlines.
  complaints=$(head -c @COMPLAINTS@ && echo .)
  [ "$complaints" != . ] || return 0
  printf '%s' "${complaints%.}" | cleaned "$path.stderr" >"$err"
  cat >/dev/null
}

start() {
  case $how in *joined*) exec 2>&1 ;; esac
  case $does in
    run)
      shift
      if [ -n "$api" ]; then
        [ "$api" = none ] || export ETCDCTL_API="$api"
        [ -z "$cri_config" ] || export CRI_CONFIG_FILE="$cri_config"
        if [ -n "$login" ]; then
          if [ "$api" = 2 ]; then export ETCDCTL_USERNAME="$login"; else export ETCDCTL_USER="$login"; fi
        fi
      fi
      $session "$file" "$@" &
      ;;
    read) of_read "$@" & ;;
    logs) of_logs "$@" & ;;
    excerpt) shift && printf '%s\n' "$@" & ;;
  esac
  child=$!
  echo "$child" >"$help/pid"
  # Some shells would print a message here if the child was killed.
  wait "$child" 2>/dev/null
  echo $? >"$help/code"
  # Kill any processes that it left behind.
  if [ -n "$session" ] && [ "$does" = run ]; then kill -KILL "-$child" 2>/dev/null; fi
}

# watchdog SECONDS PROCESS: ends the row at its timeout, or when the receiver of a bundle on standard output is gone.
watchdog() {
  nap='' left=$1 step=$1
  trap 'kill "$nap"; exit 0' TERM
  trap '' PIPE
  if [ "$target" = - ]; then step=1; fi
  while [ "$left" -gt 0 ]; do
    sleep "$step" 3>&- &
    nap=$!
    wait "$nap"
    left=$((left - step))
    [ "$target" != - ] || printf '\r' >&3 || break
  done
  : >"$help/late"
  end_child TERM
  sleep 1
  end_child KILL
  sleep 1
  # A process in uninterruptible sleep survives even SIGKILL, and is left behind.
  kill -KILL "$2"
}

end_child() {
  pid=$(cat "$help/pid" 2>/dev/null)
  # An empty PID would signal this shell and its whole group.
  [ -n "$pid" ] || return 0
  if [ -n "$session" ]; then kill "-$1" "-$pid" 2>/dev/null && return; fi
  kill "-$1" "$pid" 2>/dev/null
}

# Prints files, with name headers if there are several. Records the first read error.
of_read() {
  several=$#
  for name; do
    if cat "$root$name" >"$help/part" 2>"$help/said"; then
      if [ "$several" -gt 1 ]; then printf '==> %s <==\n' "$name"; fi
      # The kernel puts NULs between the words of a command line.
      case $name in */cmdline) tr '\000' ' ' <"$help/part" ;; *) cat "$help/part" ;; esac
    elif [ ! -s "$help/error" ]; then
      sed -e 's/.*: //' "$help/said" >"$help/error"
    fi
  done
  rm -f "$help/part" "$help/said"
}

# Prints log files in order, decompressing them if needed.
of_logs() {
  for name; do
    if [ -e "$root$name" ] && [ ! -f "$root$name" ]; then
      echo 'it is not a regular file' >"$help/said"
    else
      case $name in *.gz) gzip -dc "$root$name" ;; *) cat "$root$name" && ended "$root$name" ;; esac 2>"$help/said" && continue
    fi
    printf '%s: %s\n' "$name" "$(sed -e 's/.*: //' "$help/said")" >>"$help/error"
  done
}

ended() { [ -z "$(tail -c 1 "$1")" ] || echo; }

# Whether the other members need no health check of their own. Without etcdctl, nothing has asked those that are listed.
is_health_known() { [ -n "$has_healthy" ] && { [ -n "$client_version" ] || [ -z "$listed" ]; }; }

# Filters, truncates and redacts an output.
kept() {
  wanted | case $keep in
    head) head -c $((cap + 1)) | counted ;;
    tail) tail -c $((cap + 1)) | counted ;;
    newest) head -c $((cap + 1)) | counted ;;
    landmarks) tr -d '\000' | grep -F -f "$shared/landmarks" | head -c $((cap + 1)) | counted ;;
  esac
}

wanted() {
  case $how in
    @FILTERS@
    *runs*) only_job_runs ;;
    *errors*) only_client_errors ;;
    *properties*) only_properties ;;
    *fields*) only_fields ;;
    *) case $out in */etcd-config.txt) only_settings ;; */host/unit-*) only_status ;; */http/vars*.json) only_flags ;; *) cat ;; esac ;;
  esac
}

# Keeps the lines with one of the given strings, and journalctl's own lines, which show the time range of its entries.
# Drops lines that quote a command, whose arguments can be passwords, and the settings that an error repeats.
with_words() {
  tr -d '\000' | sed -e 's/^-- /-- ~~/' \
    @QUOTED_SETTINGS@ |
    grep -F -e '-- ~~' "$@" | sed 's/^-- ~~/-- /' |
    grep -F -v @QUOTED_COMMANDS@
}

counted() {
  { { tee /dev/fd/4 | case $keep in newest | landmarks) turned | cleaned "$path" ;; *) cleaned "$path" ;; esac >&5 || : >"$help/full"; } 4>&1 |
    wc -c >"$help/count"; } 5>&1
}

# Reverses newest-first output, keeping journalctl's header on top and indented lines after the first line of their entry. If the output was
# truncated, drops the incomplete last line and any private key whose BEGIN line is missing.
turned() {
  awk -v cap="$cap" '{ line[++n] = $0; bytes += length($0) + 1 }
    END { first = 1
      if (bytes > cap) { n--
        for (i = n; i > 0 && i > n - 200 && line[i] !~ /-----BEGIN /; i--) if (line[i] ~ /-----END /) { n = i - 1; break } }
      while (first <= n && line[first] ~ /^-- (Logs|Journal) begin/) print line[first++]
      for (i = n; i >= first; i--) { if (line[i] ~ /^[ \t]/) { rest[++r] = line[i]; continue }
        print line[i]
        while (r > 0) print rest[r--] }
      while (r > 0) print rest[r--] }'
}

# Exits because the disk is full. No bundle is left.
unwritable() {
  say "cannot write $place/$bundle$ending; choose another location with -o"
  exit 4
}

# Truncates oversized output at a line boundary, and removes empty files.
tidy() {
  count=0 bytes=0 err_bytes=0
  read -r count 2>/dev/null <"$help/count"
  if [ "${count:-0}" -gt "$cap" ]; then
    case $keep in head) edge=\$d cut=first ;; tail) edge=1d cut=last ;; *) edge='' cut=newest ;; esac
    if ! sed "$edge" "$out" >"$help/part" || ! mv "$help/part" "$out"; then unwritable; fi
  fi
  # The sum drops the blanks that some versions of wc print.
  if [ -s "$out" ]; then bytes=$(($(wc -c <"$out") + 0)); fi
  if [ -s "$err" ]; then err_bytes=$(($(wc -c <"$err") + 0)); fi
  if [ -n "$cut" ]; then cut="the $cut $bytes bytes were kept"; fi
  if [ "$bytes" -gt 0 ]; then sum_of "$out"; else rm -f "$out"; fi
  if [ "$err_bytes" -gt 0 ]; then
    body_sum=$sum
    sum_of "$err"
    err_sum=$sum sum=$body_sum
  else
    [ ! -e "$err" ] || rm -f "$err"
    err_bytes=''
  fi
}

# Whether the start of standard error matches one of these grep patterns.
complains() { [ -n "$err_bytes" ] && head -c 4096 "$err" | tr '[:upper:]' '[:lower:]' | grep -q "$@"; }

# Prints the first line of standard error that is not a JSON log line of a library.
first_words() {
  [ -n "$err_bytes" ] || return 0
  words=$(head -c 4096 "$err" | sed -e 's/^[ 	]*//' -e '/^$/d' -e '/^{/d' | head -n 1)
  if [ -z "$words" ]; then words=$(head -c 4096 "$err" | sed -e 's/^[ 	]*//' -e '/^$/d' | head -n 1); fi
  printf '%s\n' "$words" | sed -e 's/^\(.\{@LONGEST_WHY@\}\).*/\1/'
}

judge() {
  if [ "$stop" = signal ]; then
    settle skipped 'the collection was stopped while this ran'
    code=''
    return
  elif [ -e "$help/late" ]; then
    settle 'timed out' "did not end within $within s"
    code=''
    return
  fi
  said="ended with $code"
  if [ -n "$cut" ] && [ "$keep" != tail ]; then
    code='' answer=yes
  elif [ "${code:-0}" -gt 128 ]; then
    signal=$((code - 128)) code='' answer='' said="ended by signal $signal"
  else
    case "+0+${how#*exit=}+" in *"+$code+"*) answer=yes ;; *) answer='' ;; esac
    # An old journalctl also exits with 1 if no entry matches, so only its messages tell.
    if [ "$1$code" = journalctl1 ] && complains -v -e '^$' @JOURNAL_NOTICES@; then answer=''; fi
  fi
  is_empty=''
  if [ "$bytes" = 0 ] || { [ "$bytes" -le 64 ] && [ "$(cat "$out")" = '-- No entries --' ]; }; then is_empty=yes; fi
  # The etcdctl client library logs a refusal even when etcdctl treats it as a valid response, since it proves that the member is reachable.
  is_told=''
  if [ "$kind" = etcdctl ] && [ -n "$answer" ] && [ -z "$is_empty" ]; then is_told=yes; fi
  if [ -z "$is_told" ] && complains @DENIED@; then
    settle denied "$(first_words)"
  elif [ -n "$is_empty" ] && complains @NO_JOURNAL@; then
    settle "$absent" "$(first_words)"
  elif [ "$absent" = skipped ] && complains @NOT_HERE@; then
    settle skipped "$(first_words)"
  elif [ -z "$answer" ]; then
    words=$(first_words)
    settle failed "$said${words:+: $words}"
  elif [ -n "$is_empty" ] && [ -z "$err_bytes" ]; then
    state=empty
  else
    state=collected
  fi
}

judge_read() {
  code='' words=$(sed -e '$!s/$/;/' "$help/error" 2>/dev/null | tr '\n' ' ')
  why=${words% }
  case $bytes$words in
    *'ermission denied'*) state=denied ;;
    0*'No such file'*) state=$absent ;;
    0?*) state=failed ;;
    0) state=empty ;;
    *) state=collected ;;
  esac
  if [ -e "$help/late" ]; then settle 'timed out' "could not be read within $within s"; fi
}

# Records the facts that later rows depend on: versions, sizes, the presence of a journal, response times and the remaining budget.
take_note() {
  room=$((room - ${bytes:-0})) all_bytes=$((all_bytes + ${bytes:-0} + ${err_bytes:-0}))
  if [ -n "$member" ]; then
    case $state$path in collectedhttp/version*) answering="$answering$member " ;; esac
    return
  fi
  case $kind in etcdctl | metrics | http) if has_stalled; then stalled=yes; fi ;; esac
  case $is_learner$when$path in
    yes* | unserved*) ;;
    *http/health* | *etcdctl/endpoint-health* | *etcdctl/cluster-health*) if grep -q @HEALTHY@ "$out" 2>/dev/null; then has_healthy=yes; fi ;;
  esac
  case $when$path in
    unlisted* | *etcdctl/member-list.json) if [ -z "$listed" ] && grep -q '"peerURLs":' "$out" 2>/dev/null; then listed=$out; fi ;;
  esac
  case $path in
    http/version.json)
      server_version=$(sed -n -e 's/.*"etcdserver"/etcd /' -e 's/^etcd [^0-9]*\([0-9]*\)\.\([0-9]*\).*/\1 \2/p' "$out")
      if [ "$state" = collected ]; then has_version=yes; fi
      ;;
    etcdctl/version.txt) client_version=$(sed -n 's/^ *etcdctl version[^0-9]*\([0-9]*\)\.\([0-9]*\).*/\1 \2/p' "$out") ;;
    etcdctl/endpoint-status.json)
      is_learner=''
      learners=$(tr , '\n' <"$out" | grep -c '"isLearner":true')
      if [ "$learners" -gt 0 ] && [ "$learners" = "$(tr , '\n' <"$out" | grep -c '"Endpoint":')" ]; then is_learner=yes; fi
      ;;
    etcdctl/member-list.json)
      voters=''
      if grep -q '"isLearner":true' "$out"; then
        voters=$(sed 's/{"ID":/\
&/g' "$out" | sed -n -e '/"isLearner":true/d' -e 's/","/,/g' -e 's/.*"clientURLs":\["\([^]]*\)"\].*/\1/p' | tr '\n' ,)
        voters=${voters%,}
      fi
      ;;
    etcdctl/endpoint-status-cluster.json)
      # Use the size in use, since hashing reads only that; etcd up to 3.3 reports only the file size.
      largest_db=$(sed 's/"dbSize":/\
/g' "$out" | sed -n -e 's/^[0-9].*"dbSizeInUse":\([0-9]*\).*/\1/p' -e t -e 's/^\([0-9][0-9]*\).*/\1/p' | sort -n | tail -n 1)
      at_revision=$(tr , '\n' <"$out" | sed -n 's/^.*"revision":\([1-9][0-9]*\).*/\1/p' | sort -n | sed -e 's/^/--rev=/' -e q)
      ;;
    # The auth revision starts at 1 and rises with every change to users.
    metrics/*) case $(sed -n 's/^etcd_debugging_auth_revision //p' "$out") in '' | 0 | 1) ;; *) has_users=yes ;; esac ;;
    history/jobs-cron.txt) has_cron=$bytes ;;
    journal/kernel.log) ;;
    journal/*) case $state$how in *about=*) ;; collected* | truncated*) has_journal=yes ;; esac ;;
  esac 2>/dev/null
  case $client_version in *' '*) client_version=$((${client_version% *} * 1000 + ${client_version#* })) ;; esac
  case $server_version in *' '*) server_version=$((${server_version% *} * 1000 + ${server_version#* })) ;; esac
  version_name=''
  if [ -n "$client_version" ]; then version_name="etcdctl $((client_version / 1000)).$((client_version % 1000))"; fi
  if [ -n "$server_version" ]; then version_name="etcd $((server_version / 1000)).$((server_version % 1000))"; fi
  # A dead member delays a request to the whole cluster, but does not make the others slow.
  case $path$state in *-cluster.*failed | *-cluster.*'timed out') return ;; esac
  case $kind in
    journal | log) log_room=$((log_room - ${bytes:-0})) ;;
    etcdctl) quickest etcdctl "$quick_etcdctl" && quick_etcdctl=$quick ;;
    metrics) quickest metrics "$quick_metrics" && quick_metrics=$quick ;;
    http) quickest http "$quick_http" && quick_http=$quick ;;
  esac
}

# Whether a request hung, or shows a member without a leader. etcdctl omits the field then.
has_stalled() {
  case $state in failed | 'timed out') [ "$ms" -lt @SLOW_MS@ ] || return 0 ;; esac
  [ -n "$bytes" ] || return 1
  grep -q -x 'etcd_server_has_leader 0' "$out" || { grep -q '"Status":' "$out" && ! grep -q '"leader":' "$out"; }
}

quickest() {
  quick=${2:-$ms} slow_ms=0 came=''
  case $state in collected | empty | truncated) came=yes ;; esac
  if [ "$ms" -ge @SLOW_MS@ ] && [ $((ms / @SLOW_TIMES@)) -ge "$quick" ]; then slow_ms=$ms; fi
  if [ "$ms" -lt "$quick" ]; then quick=$ms; fi
}

# Appends the row to the manifest.
write_row() {
  # A URL in the reason may contain a password.
  case $why in *@*) why=$(printf '%s\n' "$why" | cut_secrets) ;; esac
  {
    printf '    '
    planned "$@"
    printf ',"state":"%s"' "$state"
    if [ -n "$why" ]; then print_words ',"why":' '' "$why"; fi
    if [ -n "$code" ]; then printf ',"exit_code":%s' "$code"; fi
    if [ -n "$signal" ]; then printf ',"signal":%s' "$signal"; fi
    if [ -n "$begun" ]; then printf ',"started":"%s"' "$begun"; fi
    if [ -n "$ms" ]; then printf ',"ms":%s' "$ms"; fi
    if [ -n "$bytes" ]; then printf ',"bytes":%s' "$bytes"; fi
    if [ -n "$sum" ]; then printf ',"sha256":"%s"' "$sum"; fi
    if [ -n "$err_bytes" ]; then printf ',"stderr":{"bytes":%s,"sha256":"%s"}' "$err_bytes" "$err_sum"; fi
    if [ -n "$cut" ]; then printf ',"truncated":"%s"' "$cut"; fi
    echo '},'
  } >>"$help/$manifest_rows" || unwritable
  count_row
  # With the bundle on standard output, report progress to the receiver, and exit if it is gone.
  if [ "$target" = - ]; then printf 'etcd-triage: %s\n' "$path" >&2 || exit 130; else say "  $path: $state${why:+ ($why)}"; fi
}

# Whether the row's failure is its answer, such as a health check of an unhealthy member.
is_failed_check() {
  [ "$state" = failed ] || return 1
  case "$path $why" in
    @FAILED_CHECKS@
    *) return 1 ;;
  esac
}

count_row() {
  case $state in '' | collected | empty | truncated | skipped | withheld) ;; *) is_failed_check || missing=$((missing + 1)) ;; esac
  # An error of journalctl is reported, but scripts rely on exit code 0 for it.
  case "$state $path $why" in
    'failed journal/'*' ended with 1:'* | 'failed history/jobs-'*' ended with 1:'* | 'failed host/client-errors'*' ended with 1:'*)
      journal_errors=$((journal_errors + 1)) ;;
  esac
  if [ -n "$ms" ] && [ "$does" = run ]; then commands=$((commands + 1)); fi
}

planned() {
  printf '{"path":"nodes/%s/%s","kind":"%s"' "$node" "$path" "$kind"
  case $does in
    run)
      print_words ',"argv":[' ']' "$@"
      case $api$cri_config in
        '' | none) ;;
        [23]) printf ',"env":{"ETCDCTL_API":"%s"}' "$api" ;;
        *) printf ',"env":{"CRI_CONFIG_FILE":"%s"}' "$cri_config" ;;
      esac
      ;;
    excerpt) printf ',"reads":[%s]' "$(printf '%s\n' "$1" | tr '\011' '\n' | json)" ;;
    read | logs | figures) print_words ',"reads":[' ']' "$@" ;;
  esac
}

dry_row() {
  planned "$@"
  printf ',"when":"%s","seconds":%s,"keep":"%s:%s","how":"%s"' "$when" "$within" "$keep" "$cap" "$how"
  case $does in
    missed | skipped) printf ',"why":"%s"' "$1" ;;
    excerpt) shift && printf ',"lines":[%s]' "$(printf '%s\n' "$@" | json)" ;;
  esac
  echo '}'
}

