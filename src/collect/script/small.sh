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

# Converts lines to redacted, comma-separated JSON strings.
json() {
  comma=''
  cut_secrets | while IFS= read -r string; do
    case $string in *[!\ -~]* | *\\* | *\"*) string=$(printf '%s\n' "$string" | json_escaped) ;; esac
    printf '%s"%s"' "$comma" "$string"
    comma=,
  done
}

json_escaped() { tr -d '\000-\010\013-\037\177' | tr '\011\200-\377' ' [?*]' | sed 's/[\\"]/\\&/g'; }

# print_words BEFORE AFTER WORD...: prints the words as `json` does. Starting the redaction costs more than most commands, so it is left
# out if each word has come out of it before. $clean_words holds those words, as JSON strings.
print_words() {
  opening=$1 closing=$2 strings=''
  shift 2
  for string; do
    if ! is_clean "$string"; then
      strings=$(printf '%s\n' "$@" | json)
      clean_words=$strings,$clean_words
      break
    fi
    strings=${strings:+$strings,}\"$string\"
  done
  printf '%s%s%s' "$opening" "$strings" "$closing"
}

is_clean() {
  case $1 in *\\* | *\"*) return 1 ;; esac
  case ,$clean_words, in *,\""$1"\",*) ;; *) return 1 ;; esac
}

# Converts text to a safe file name, replacing unsafe characters with _.
file_name() {
  case $1 in *[!A-Za-z0-9_.-]*) ;; *) printf '%.64s\n' "$1" && return ;; esac
  printf '%s\n' "$1" | sed -e 's#^[a-z]*://##' -e 's#^.*@\([^@]*:[0-9]*\)$#\1#' -e 's/[^A-Za-z0-9_.@-]/_/g' -e 's/^\(.\{1,64\}\).*/\1/'
}

