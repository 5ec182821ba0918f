# shellcheck shell=bash
# Lints and builds the program and the tests for tests/run. All its forms share this one build.

# The tests run the release program and share its library. Full optimization costs more compile time than it saves here, and unoptimized
# code is five times slower. Integer overflow panics in this build, and one test reads its symbols.
export CARGO_PROFILE_RELEASE_OPT_LEVEL=1 CARGO_PROFILE_RELEASE_LTO=off CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16
export CARGO_PROFILE_RELEASE_OVERFLOW_CHECKS=true CARGO_PROFILE_RELEASE_STRIP=debuginfo
# The compiler's cache makes the first build slower, and CI builds only once.
if [ "${CI:-}" = true ]; then export CARGO_INCREMENTAL=0; else export CARGO_INCREMENTAL=1; fi

# The same target as `cargo static` (.cargo/config.toml).
triple=x86_64-unknown-linux-gnu
export ETCD_TRIAGE_PROGRAM="${CARGO_TARGET_DIR:-$PWD/target}/$triple/release/etcd-triage"
export ETCD_TRIAGE_BIN="$ETCD_TRIAGE_PROGRAM" # the program on the lab's nodes

# Runs `cargo test` with the linter as its compiler. Cargo itself must see CLIPPY_ARGS, or it takes the variable for changed and builds
# everything again.
linted() {
  RUSTC_WORKSPACE_WRAPPER=$PWD/tests/compile CLIPPY_ARGS=-Dwarnings__CLIPPY_HACKERY__ \
    cargo test --locked --release --target "$triple" --config "target.$triple.rustflags=['-C', 'target-feature=+crt-static']" "$@"
}

build() {
  local targets=(--lib --test '*' --bench '*')
  if [ "$mode" = suite ]; then
    if is_asked library; then targets=(--lib); else targets=(--test "${suites[0]}"); fi
  fi
  linted --no-run "${targets[@]}" --message-format json-render-diagnostics >"$scratch/built.json"
}

# The build gets a process group, so that it can be ended whole.
start_build() {
  set -m
  step build </dev/null &
  building=$!
  set +m
  jobs_to_end=("-$building")
}

await_build() {
  wait "$building" || fail "the compilation failed: see above"
  jobs_to_end=()
}

# Prints the path of a suite's test program.
program_of() {
  local name=$1
  [ "$name" != library ] || name=etcd_triage
  sed -n "s|.*\"executable\":\"\([^\"]*/deps/$name-[0-9a-f]*\)\".*|\1|p" "$scratch/built.json" | grep . ||
    fail "cargo built no test program for $1"
}

# Lints the scripts of the tests. A script is known by its first line, because most have no extension. The quick run skips those that
# have not changed since they last passed.
lint_scripts() {
  local passed=${CARGO_TARGET_DIR:-target}/scripts-linted changed=()
  if ! is_installed shellcheck; then
    left_out+=("the lint of the scripts: needs shellcheck")
    return
  fi
  if [ "$mode" = quick ] && [ -f "$passed" ]; then changed=(-newer "$passed"); fi
  touch "$scratch/linted"
  step shellcheck --external-sources --check-sourced tests/run tests/compile tests/isolated
  find tests/lab -type f "${changed[@]}" -exec awk 'FNR == 1 && /^(#!.*sh$|# shellcheck shell=)/ { print FILENAME }' {} + >"$scratch/scripts"
  xargs -r -d '\n' -n 20 -P "$(nproc)" shellcheck --external-sources <"$scratch/scripts"
  mkdir -p "${passed%/*}"
  mv "$scratch/linted" "$passed"
}
