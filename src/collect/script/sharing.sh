# Whether --drop names a file: by its path in the bundle, its path below the node's folder, or its name.
is_dropped() { matches_drop "nodes/$node/$1" || matches_drop "$1" || matches_drop "${1##*/}"; }

# Changes the current row's result to what the manifest shows, without the dropped files.
withhold_dropped() {
  real_state=$state real_why=$why real_bytes=$bytes real_err_bytes=$err_bytes
  if [ -n "$bytes" ] && is_dropped "$path"; then
    all_bytes=$((all_bytes - bytes)) bytes='' sum='' cut=''
    settle withheld '@DROPPED@'
  fi
  if [ -n "$err_bytes" ] && is_dropped "$path.stderr"; then
    # The reason may quote the standard error.
    all_bytes=$((all_bytes - err_bytes)) err_bytes='' why='.stderr withheld: @DROPPED@'
    if [ -z "$bytes" ]; then state=withheld; fi
  fi
}

# Undoes that, because later rows depend on the real result.
restore_result() { state=$real_state why=$real_why bytes=$real_bytes err_bytes=$real_err_bytes; }

# Removes the dropped files once no row reads them. This goes by the folder, because an interrupted row can leave a file unrecorded.
remove_dropped() {
  for out in "$work/nodes/$node"/*/* "$work/nodes/$node"/*/.[!.]* "$work/nodes/$node"/*/*/*; do
    if [ -f "$out" ] && is_dropped "${out#"$work/nodes/$node/"}"; then rm -f "$out" || unwritable; fi
  done
}

# Prints a word so that it can be pasted into a shell.
shell_word() {
  case $1 in
    *[!A-Za-z0-9_./@-]*) printf "'%s'" "$(printf '%s\n' "$1" | sed "s/'/'\\\\''/g")" ;;
    *) printf '%s' "$1" ;;
  esac
}

