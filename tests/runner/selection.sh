# shellcheck shell=bash
# Chooses the tests of each suite, by the reasons in their `#[ignore]`.

# Lists "NAME REASON" for each ignored test of a suite.
ignored_tests() {
  local place=tests/$1
  [ "$1" != library ] || place=src
  find src tests \( -path "$place.rs" -o -path "$place/*.rs" \) -exec awk '
    /^ *#\[ignore = "/ { split($0, quoted, "\""); reason = quoted[2] }
    /^ *fn / && reason { sub(/\(.*/, "", $2); print $2, reason; reason = "" }' {} +
}

# Sets `selection` to the arguments for the tests that `cargo test` runs, and those whose reason names the quick run.
select_quick_tests() {
  local program name sweeps
  program=$(program_of "$1")
  sweeps=$(ignored_tests "$1" | awk '/tests\/run quick/ { print $1 }')
  selection="--include-ignored --exact"
  for name in $("$program" --list --ignored | sed -n 's/: test$//p'); do
    grep -qxF -- "${name##*::}" <<<"$sweeps" || selection+=" --skip $name"
  done
}

# Sets `selection` to the arguments for all tests that can run here. Fails if the suite cannot run at all.
select_possible_tests() {
  local name reason requirement lacking
  lacking=$(lacks_of "$1")
  if [ -n "$lacking" ]; then
    left_out+=("$1: needs$lacking")
    return 1
  fi
  selection="--include-ignored ${filters[*]}"
  while read -r name reason; do
    [[ $reason = needs\ * ]] || continue
    if [[ $reason =~ ETCD_TRIAGE_[A-Z_]+ ]]; then
      left_out+=("$1, the test $name: runs only on request, with ${BASH_REMATCH[0]}")
      selection+=" --skip $name"
      continue
    fi
    for requirement in "${missing[@]}"; do
      if grep -qwF -- "$requirement" <<<"$reason"; then
        left_out+=("$1, the test $name: needs $requirement")
        selection+=" --skip $name"
        break
      fi
    done
  done < <(ignored_tests "$1")
}

# The suites that can run here, each with its arguments.
declare -A selected=()
select_suites() {
  local suite selection
  for suite in "${suites[@]}"; do
    if [ "$mode" = quick ]; then select_quick_tests "$suite"; else select_possible_tests "$suite" || continue; fi
    selected[$suite]=$selection
  done
  [ "$mode" != suite ] || require_a_test "${suites[0]}"
}

# Fails if nothing of a suite would run, because a misspelt filter must not look like a pass.
require_a_test() {
  local program arguments
  [ -n "${selected[$1]:-}" ] || fail "${left_out[*]}"
  program=$(program_of "$1")
  read -ra arguments <<<"${selected[$1]}"
  [[ $("$program" --list "${arguments[@]}") = *": test"* ]] || fail "no test of $1 that can run here matches: ${filters[*]}"
}
