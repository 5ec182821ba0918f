# Requests to other members, and requests that may hang, run in the background, so that any number of dead members costs one timeout. Each
# has a numbered folder below $shared, in which it leaves its line of the manifest and the facts that later rows depend on.

# Whether the current row runs in the background.
is_for_background() {
  [ -z "$dry$stop" ] || return 1
  case $how in *beside*) [ -n "$stalled$member" ] ;; *) [ -n "$member" ] ;; esac
}

# Starts the current row in the background. If it ends without a word, the manifest says that it was stopped.
in_background() {
  started_rows=$((started_rows + 1))
  if ! mkdir "$shared/$started_rows" || ! echo "$started_rows" >>"$shared/rows"; then unwritable; fi
  help=$shared/$started_rows kind=${path%%/*}
  left_out 'the collection was stopped while this ran'
  background_row </dev/null >/dev/null &
  help=$shared background="$background $!" pending="$pending $started_rows,$queue,/$path"
}

background_row() {
  trap 'stop=signal' TERM HUP
  trap ': >"$help/done"' EXIT
  is_background=yes manifest_rows=next
  await_turn
  this_row
  mv "$help/next" "$help/rows"
  printf '%s\n' "$path" "$when" "$kind" "$how" "$member" "$it" "$state" "$ms" "$bytes" "$err_bytes" "$does" "$why" >"$help/facts"
  exit
}

# Waits for the earlier background rows that the current row needs, or that are in its queue.
await_turn() {
  [ -n "$pending" ] || return 0
  case $how in *needs=*) wanted_rows=$(printf '%s' "${how#*needs=}" | tr + ' ') ;; *) wanted_rows='' ;; esac
  for earlier in $pending; do
    is_wanted=''
    case $earlier in *,"${queue:-none}",*) is_wanted=yes ;; esac
    for needed in $wanted_rows; do case $earlier in */"$needed".*) is_wanted=yes ;; esac done
    if [ -n "$is_wanted" ]; then await_row "${earlier%%,*}"; fi
  done
  take_finished
}

await_row() {
  now
  while [ ! -e "$shared/$1/done" ] && [ "$stop" != signal ] && [ "$now" -lt $((deadline_at + 300)) ]; do await_briefly; done
}

await_briefly() {
  sleep 0.1 2>/dev/null || sleep 1
  is_heard
  now
}

# Takes note of the background rows that have finished. The subshell of a row does so too, before it starts.
take_finished() {
  unfinished='' own_member=$member own_it=$it own_why=${why:-}
  for earlier in $pending; do
    if [ ! -e "$shared/${earlier%%,*}/done" ]; then
      unfinished="$unfinished $earlier"
    elif [ -s "$shared/${earlier%%,*}/facts" ]; then
      for fact in path when kind how member it state ms bytes err_bytes does why; do read -r "${fact?}"; done <"$shared/${earlier%%,*}/facts"
      out=$work/nodes/$node/$path err=$work/nodes/$node/$path.stderr
      if [ -n "$ms" ]; then heed_silence && take_note; fi
      if [ -z "$ms" ] && [ "$state" = 'timed out' ]; then silent="$silent$path "; fi
      withhold_dropped
      count_row
    fi
  done
  pending=$unfinished member=$own_member it=$own_it why=$own_why
}

# Waits for all background rows, or ends them after a signal, and puts their lines into the manifest.
finish_background() {
  for earlier in $pending; do await_row "${earlier%%,*}"; done
  if [ -n "$pending" ]; then end_background; fi
  for pid in $background; do wait "$pid"; done
  take_finished
  awk -v top="$shared" '/^[0-9]+$/ { file = top "/" $0 "/rows"; while ((getline line <file) > 0) print line; close(file); next } 1' "$shared/rows" \
    >"$shared/next" || unwritable
  mv "$shared/next" "$shared/rows"
  background=''
}

# Signals only rows that are not done: the id of a process that has ended may belong to another by now.
end_background() {
  number=0
  for pid in $background; do
    number=$((number + 1))
    [ -e "$shared/$number/done" ] || kill -TERM "$pid" 2>/dev/null
  done
}

