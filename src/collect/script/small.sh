# ---------------------------------------------------------------- 3 Helpers

say() { printf '%s\n' "$*" >&2; }

# Prints a progress message, unless the bundle goes to standard output: the receiving program wants only errors.
tell() { if [ "$target" = - ]; then is_heard; else say "$@"; fi; }

# Exits if the receiver of the bundle is gone, for example after ssh was disconnected. The probe is an invisible carriage return.
is_heard() { [ "$target" != - ] || printf '\r' >&2 || exit 130; }

# briefly FILE COMMAND...: writes the command's output to FILE. It gets five seconds, because a dead file server can hang it forever.
briefly() {
  into=$1 tries=0
  shift
  {
    "$@" &
    echo $! >"$into.pid"
    wait $!
    : >"$into.done"
  } >"$into" 2>/dev/null </dev/null &
  while [ ! -e "$into.done" ] && [ $tries -lt 50 ]; do
    tries=$((tries + 1))
    sleep 0.1 2>/dev/null || { sleep 1 && tries=$((tries + 9)); }
  done
  if [ ! -e "$into.done" ]; then
    its_pid=$(cat "$into.pid")
    [ -n "$its_pid" ] || return 0
    kill -KILL "-$its_pid" 2>/dev/null || kill -KILL "$its_pid" 2>/dev/null
  fi
}

# Finds a program and sets $file to its path.
program() {
  old_ifs=$IFS
  IFS=:
  for folder in $folders; do
    if [ -f "$folder/$1" ] && [ -x "$folder/$1" ]; then
      IFS=$old_ifs file=$folder/$1
      return 0
    fi
  done
  IFS=$old_ifs file=
  return 1
}

# Sets $now to hundredths of a second since boot, which is cheap to read and unaffected by clock changes.
now() {
  now=0
  read -r now rest 2>/dev/null </proc/uptime || now=$(date +%s).00
  : "${rest:-}"
  now=${now%.*}${now#*.}
}

stamp() { date -u +%Y-%m-%dT%H:%M:%SZ; }

size_of() { if [ -s "$1" ]; then wc -c <"$1" | tr -d ' '; else echo 0; fi; }

# Sets $sum to the SHA-256 of a file, or to empty if no tool for that is installed.
sum_of() {
  case $hasher in
    sha256sum) sum=$(sha256sum <"$1") ;;
    shasum) sum=$(shasum -a 256 <"$1") ;;
    openssl) sum=$(openssl dgst -sha256 <"$1" | sed 's/.* //') ;;
    busybox) sum=$(busybox sha256sum <"$1") ;;
    *) sum= ;;
  esac
  sum=${sum%% *}
}

# Converts lines to comma-separated JSON strings.
json() {
  cut_secrets | tr '\011' ' ' | tr -d '\000-\010\013-\037\177' | tr '\200-\377' '[?*]' |
    sed -e 's/[\\"]/\\&/g' -e 's/.*/"&"/' -e '$!s/$/,/' | tr -d '\n'
}

# Converts text to a safe file name, replacing unsafe characters with _.
file_name() {
  printf '%s\n' "$1" | sed -e 's#^[a-z]*://##' -e 's#^.*@\([^@]*:[0-9]*\)$#\1#' -e 's/[^A-Za-z0-9_.@-]/_/g' -e 's/^\(.\{1,64\}\).*/\1/'
}

