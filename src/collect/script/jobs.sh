# The functions of awk for entries of the journal.
# shellcheck disable=SC2016 # awk expands them
of_entries='
function among(word, list) { return word != "" && index(" " list " ", " " word " ") }
function is_name(word) { return word ~ /^[A-Za-z0-9_.+][A-Za-z0-9_.+-]*$/ && length(word) <= 100 }
function field(name,  text) { if (!match($0, "\"" name "\" ?: ?\"[^\"]*")) return ""
  text = substr($0, RSTART, RLENGTH); sub(/.*"/, "", text); return text }
function utc(s,  days, year, month, size) { days = int(s / 86400); s -= days * 86400
  for (year = 1970; days >= (size = year % 4 ? 365 : 366); year++) days -= size
  for (month = 1; days >= (size = month == 2 ? 28 + !(year % 4) : 30 + (month + int(month / 8)) % 2); month++) days -= size
  return sprintf("%d-%02d-%02dT%02d:%02d:%02d+0000", year, month, days + 1, s / 3600, s % 3600 / 60, s % 60) }'

# Reduces the lines about runs of cron and systemd to their time, host and program or unit. Arguments and descriptions can hold passwords.
only_job_runs() {
  tr -d '\000' | awk -v ids='@UNIT_MESSAGE_IDS@' -v q="'" "$of_entries"'
function program_of(text,  n, w, i, word, name, ends, prepares, lock, program) { program = "unknown"
  sub(/([\\`%#]|[$][({]).*/, "*", text); gsub("\"[^\"]*(\"|$)|" q "[^" q "]*(" q "|$)", "*", text)
  n = split(text, w, " ")
  for (i = 1; i <= n; i++) { word = w[i]; ends = word ~ /;$/; sub(/^[(]+/, "", word); sub(/[);]+$/, "", word)
    if (word == "&&" || word == "||") prepares = 0
    else if (!prepares && word != "" && word !~ /^([{!]|if|then|[A-Za-z0-9_]+=.*|\[[0-9]+\]|-[ncxw][0-9]*|[0-9]+[smh]?)$/) {
      name = word; sub(/.*\//, "", name)
      if (lock) lock = 0
      else if (!(prepares = among(name, "@PREPARATIONS@"))) {
        if (!is_name(name) || word !~ /^[A-Za-z0-9_.+~$\/][A-Za-z0-9_.+~$\/-]*$/) break
        program = name; lock = name == "flock"
        if (!among(name, "@WRAPPERS@")) break } }
    if (ends) prepares = 0 }
  if (program == "run-parts" && match(text, /\/etc\/cron[.](hourly|daily|weekly|monthly)/)) return substr(text, RSTART + 5, RLENGTH - 5)
  return program }
BEGIN { split(ids, id, " ") }
/^[{]/ { unit = field("UNIT"); what = field("MESSAGE_ID"); at = field("__REALTIME_TIMESTAMP"); host = field("_HOSTNAME")
  if (unit !~ /^[A-Za-z0-9_.@:][A-Za-z0-9_.@:-]*[.]service$/ || length(unit) > 100 || at !~ /^[0-9]+$/ || length(at) != 16 || !among(what, ids)) next
  text = what == id[1] ? "Starting " unit "..." : what == id[3] ? unit ": Deactivated successfully." : unit ": Failed."
  if (what == id[2]) text = (field("MESSAGE") ~ /^Finished / ? "Finished " : "Started ") unit "."
  print utc(substr(at, 1, 10) + 0) " " (is_name(host) ? host : "localhost") " systemd[1]: " text; next }
/^[0-9A-Z]/ { i = /^[0-9]/ ? 3 : 5; tag = $i; name = tag; sub(/[[(:].*/, "", name); pid = 0
  if (match(tag, /\[[0-9]+\]:$/)) pid = substr(tag, RSTART + 1, RLENGTH - 3)
  if (name == "run-parts") { for (i++; $i ~ /^[(]/; i++) continue
    if (!among($i, "starting finished") || !is_name(program = $(i + 1))) next
  } else if (among(name, "@CRON_TAGS@") && $(i + 1) ~ /[)]$/ && among($(i + 2), "CMD CMDEND END")) { i += 2; text = ""
    for (j = i + 1; j <= NF; j++) text = text " " $j
    program = program_of(text)
  } else next
  print substr($0, 1, index($0, " " tag)) name "[" pid "]: (-) " (among($i, "CMD starting") ? "CMD" : "CMDEND") " (" program ")" }'
}

# Reduces the errors of services about etcd to their time, host, unit and one of the fixed texts below. Only a port is copied from a message.
only_client_errors() {
  tr -d '\000' | grep -i -e etcd -e 2379 -e clientv3 | awk "$of_entries"'
function first(list,  n, w, i) { n = split(list, w, "|"); for (i = 1; i <= n; i++) if (index(message, w[i])) return w[i]; return "" }
function unusual_port(  n, w) { if (index(message, ":2379")) return ""
  for (n = split(message, w, /[^a-z0-9.:@]/); n > 0; n--) { sub(/[.:]+$/, "", w[n])
    if (sub(/^(localhost|[0-9]+[.][0-9]+[.][0-9]+[.][0-9]+):/, "", w[n]) && w[n] ~ /^[0-9]+$/) return length(w[n]) > 5 ? "" : ", port " w[n] }
  return "" }
BEGIN { writers = "@OTHER_WRITERS@"
  texts = "@ERROR_TEXTS@" }
/^[{]/ { gsub(/\\./, "~"); unit = field("_SYSTEMD_UNIT"); program = field("_COMM")
  if (unit !~ /^[A-Za-z0-9_.@:][A-Za-z0-9_.@:-]*[.]service$/ || length(unit) > 100 || unit ~ /etcd/ || among(program, writers)) next
  at = field("__REALTIME_TIMESTAMP"); host = field("_HOSTNAME"); message = tolower(field("MESSAGE"))
  asks = program == "etcdctl" || first("@REQUEST_MARKS@") != ""
  if (at !~ /^[0-9]+$/ || length(at) != 16 || !(asks || index(message, "etcd"))) next
  if (first("@ROUTINE_MARKS@") != "") next
  text = asks && index(message, "/v2/") && first("@NOT_FOUND_MARKS@") != "" ? "@API_ABSENT@" : first(texts)
  if (text == "" && asks && first("@FAILURE_MARKS@") != "") text = "@OTHER_ERROR@"
  if (text != "") print utc(substr(at, 1, 10) + 0) " " (is_name(host) ? host : "localhost") " " unit ": " text unusual_port() }'
}

# changed_since SECONDS FILE...: prints the readable files that were last changed at or after a time, each behind that time.
changed_since() {
  earliest=$1
  shift
  for path; do
    if [ -f "$path" ] && [ ! -L "$path" ] && [ -r "$path" ] && changed=$(date -r "$path" +%s 2>/dev/null) && [ "$changed" -ge "$earliest" ]; then
      printf '%s %s\n' "$changed" "${path#"$root"}"
    fi
  done | sort -n
}

# Finds the files of sysstat and the logs of cron for the time range.
# shellcheck disable=SC2034 # the rows use them
find_history() {
  history_from=@HISTORY_FROM@ history_to=@HISTORY_TO@
  if [ "$history_from" -le 0 ]; then history_from=$(($(date +%s) + history_from)); fi
  if [ "$history_to" -le 0 ]; then history_to=$(($(date +%s) + history_to)); fi
  set --
  for folder in @SAR_FOLDERS@; do set -- "$@" "$root$folder"/sa[0-9][0-9] "$root$folder"/sa[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]; done
  sar_files=$(changed_since "$history_from" "$@" | awk -v last=$((history_to + @SAR_FILE_SECS@)) '$1 <= last { print $2 }' | tail -n @MOST_DAYS@)
  set -- "$root"/var/log/cron "$root"/var/log/cron.log "$root"/var/log/cron[.-]*[0-9]*
  if [ ! -e "$1" ] && [ ! -e "$2" ]; then
    set --
    for path in $(system_logs); do set -- "$@" "$root$path"; done
  fi
  cron_logs=$(changed_since "$history_from" "$@" | cut -d ' ' -f 2- | tail -n @MOST_DAYS@)
  unit_messages=$(for id in @UNIT_MESSAGE_IDS@; do echo "MESSAGE_ID=$id"; done)
  cron_tags=$(for tag in @CRON_TAGS@ run-parts; do echo "SYSLOG_IDENTIFIER=$tag"; done)
}

