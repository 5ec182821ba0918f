# shellcheck shell=bash
# Runs the selected suites side by side, and repeats the failures that load can cause.

# Prints a suite's program and its arguments, separated by a tab, or nothing if the suite is not selected: suite_line NAME THREADS.
suite_line() {
  local program
  [ -n "${selected[$1]:-}" ] || return 0
  program=$(program_of "$1") || return 1
  printf '%s\t%s\n' "$program" "${selected[$1]} --test-threads $2"
}

# Runs a line of `suite_line` and prints the output in one piece, so that several can run side by side. Failures are noted for
# `repeat_failures`.
run_test() {
  [ -n "$1" ] || return 0
  local said status=ok arguments
  read -ra arguments <<<"${1#*$'\t'}"
  set -- "${1%%$'\t'*}" "${arguments[@]}"
  said=$(
    TIMEFORMAT='took %0lR, of which %0lU + %0lS with a processor'
    { time as_root tests/isolated "$@"; } 2>&1
  ) || status=failed
  # Only the whole run lists each test that passed.
  [ "$mode" = all ] || said=$(grep -Ev '^(test .* \.\.\. ok)?$' <<<"$said")
  printf '\n== %s %s: %s\n%s\n' "$(clock)" "$(basename "$1")" "$status" "$said"
  [ "$status" = ok ] ||
    printf '%s %s\n' "$1" "$(awk '/^failures:$/ { names = "" } /^    [a-z0-9_:]+$/ { names = names $0 } END { print names }' <<<"$said")" >>"$scratch/failed"
}
export -f run_test
export mode

# Succeeds if a suite has real clusters or time limits, to which a busy machine looks like a fault. The quick run has no such tests.
is_sensitive_to_load() {
  [[ $mode != quick && $1 =~ ^(collect|lab|browser)$ ]]
}

# Prints the lines of the suites that load does not disturb, the longest first.
background_lines() {
  local suite
  suite_line daily "$(($(nproc) * 2))" && suite_line foreign 2 || return 1
  for suite in "${suites[@]}"; do
    [[ $suite = daily || $suite = foreign ]] || is_sensitive_to_load "$suite" || suite_line "$suite" 2 || return 1
  done
}

run_suites() {
  local background suite line idle=(chrt --idle 0)
  : >"$scratch/failed"
  background_lines >"$scratch/lines"
  # Many of these mostly wait, so more run than there are processors, at idle priority.
  "${idle[@]}" true 2>/dev/null || idle=(nice -n 19)
  # shellcheck disable=SC2016 # the inner shell expands $0
  "${idle[@]}" xargs -r -d '\n' -n 1 -P "$(($(nproc) + 1))" bash -c 'run_test "$0"' <"$scratch/lines" &
  background=$!
  jobs_to_end=("$background")
  # These keep the normal priority. The browser shows one page at a time.
  for suite in collect:6 "lab:$(nproc)" browser:1; do
    is_sensitive_to_load "${suite%:*}" || continue
    line=$(suite_line "${suite%:*}" "${suite#*:}")
    run_test "$line"
  done
  wait "$background" || fail "the tests could not all be started: see above"
  jobs_to_end=()
}

# Lists the failures at the end of the output. Those of a suite that is sensitive to load run once more, alone. Any other failure is final.
repeat_failures() {
  local program names said name status=0
  while read -r program names; do
    name=$(basename "$program")
    # Without names the program itself has failed, and a second run would select the tests that are left out.
    if [ -z "$names" ] || ! is_sensitive_to_load "${name%-*}"; then
      printf '\n== %s failed: %s\n' "$name" "$names"
      status=1
      continue
    fi
    # shellcheck disable=SC2086 # one word a test
    said=$(as_root tests/isolated "$program" $names --exact --include-ignored --test-threads 1 2>&1 </dev/null) &&
      printf '\n== %s failed beside other tests and passed alone: %s\n' "$name" "$names" && continue
    printf '\n== %s failed twice: %s\n%s\n' "$name" "$names" "$said"
    status=1
  done <"$scratch/failed"
  return "$status"
}
