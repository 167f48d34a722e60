# shellcheck shell=bash
# What .ci/run and scripts/nightly share; source it at the root of the package.

unset ORRERY_FAMILIES ORRERY_TESTS
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
skipped=()
unasked=()
release_folder=$PWD/.build
# Other packages share the debug build's folder, where the library is compiled already. SwiftPM may take the
# cached plan of whichever package was built there before.
# shellcheck disable=SC2034
shared=(--scratch-path "$PWD/.build" --disable-build-manifest-caching)

step() { printf '\n== %s (at %ss)\n' "$1" "$SECONDS"; }

# SwiftPM 6.3 itself crashes now and then, in libdispatch, so it gets three tries. A crash of the compiler or of a
# test is exit code 1. `swift run` becomes the program that it has built, whose crash must count.
# The checks look into the folders of the native build system. A later --build-system overrides this one.
swift() {
  local status attempt
  case $1 in build | run | test) set -- "$1" --build-system native "${@:2}" ;; esac
  for attempt in 1 2 3; do
    status=0
    command swift "$@" || status=$?
    [[ $status = 139 && $1 != run ]] || break
    echo "swift $1 crashed in try $attempt of 3" >&2
  done
  return "$status"
}

# Says that something is not checked, now and again at the end.
skip() {
  echo "skipped: $1"
  skipped+=("$1")
}

# `cannot_check NAME REASON` is a skip if ORRERY_ALLOW_SKIP has the name, and otherwise makes `finish` fail.
# So a check that switches itself off cannot pass.
cannot_check() {
  if [[ ,${ORRERY_ALLOW_SKIP:-}, == *,"$1",* ]]; then
    skip "$1: $2"
  else
    echo "not checked: $1: $2" >&2
    unasked+=("$1: $2")
  fi
}

# `run_tests COMMAND…` runs a `swift test` command and accounts for the tests that it skipped.
run_tests() {
  local name reason
  rm -f "$scratch"/tests*.xml
  # The failures are repeated last, since thousands of lines follow the first.
  "$@" --xunit-output "$scratch/tests.xml" || { scripts/lib/failed-tests "$scratch"/tests*.xml; return 1; }
  scripts/lib/skipped-tests "$scratch"/tests*.xml >"$scratch/skips.tsv"
  while IFS=$'\t' read -r name reason; do
    if test "$name" = -; then skip "$reason"; else cannot_check "$name" "$reason"; fi
  done <"$scratch/skips.tsv"
}

# `choose_parts [PART…]` sets `parts` to those of the array `all` that are named; without names, to all.
# shellcheck disable=SC2154
choose_parts() {
  local part
  parts=("$@")
  test $# -gt 0 || parts=("${all[@]}")
  for part in "${parts[@]}"; do
    [[ " ${all[*]} " == *" $part "* ]] || { echo "unknown part \"$part\"; there are: ${all[*]}" >&2; exit 64; }
  done
}

# Calls the script's `run_part` for each chosen part, in the order of `all`.
run_parts() {
  local part others=()
  for part in "${all[@]}"; do
    if [[ " ${parts[*]} " == *" $part "* ]]; then
      step "$part"
      run_part "$part"
    else
      others+=("$part")
    fi
  done
  test ${#others[@]} -eq 0 || skipped+=("the parts that were not named: ${others[*]}")
}

finish() {
  step "done"
  for what in "${skipped[@]}"; do echo "skipped: $what"; done
  test ${#unasked[@]} -gt 0 || return 0
  printf 'not checked: %s\n' "${unasked[@]}" >&2
  echo "FAILED: nobody asked to skip these. To ask, set" \
    "ORRERY_ALLOW_SKIP=$(printf '%s\n' "${unasked[@]%%:*}" | sort -u | paste -sd,)" >&2
  return 1
}

# `exits CODE COMMAND…` fails unless the command ends with that exit code.
exits() {
  local status=0
  "${@:2}" || status=$?
  test "$status" -eq "$1" || { echo "exit code $status, expected $1: ${*:2}" >&2; return 1; }
}

# Installs Debian packages where it may; elsewhere the step that needs one fails or skips.
require_packages() {
  type -P swift >/dev/null || { echo "a Swift toolchain (tested: 6.3.1) is needed: see swift.org/install" >&2; return 1; }
  swift --version
  if dpkg -s "$@" >/dev/null 2>&1; then return; fi
  if test "$(id -u)" -eq 0 && command -v apt-get >/dev/null; then
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
  else
    echo "not installed, because that needs root on Debian: $*"
  fi
}

# The same for servers that need their files in Debian's places. Their services are not started.
require_servers() (
  policy=/usr/sbin/policy-rc.d
  if test -w "${policy%/*}" && ! test -e "$policy"; then
    trap 'rm "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
  fi
  require_packages "$@"
)

# Puts the programs of Debian packages on PATH without installing them, which would start their services.
unpack_packages() {
  command -v apt-get >/dev/null || return 0
  mkdir -p "$scratch/packages"
  (
    cd "$scratch/packages" || exit
    apt-get download -qq "$@" 2>/dev/null || { apt-get update -qq && apt-get download -qq "$@"; }
    for package in *.deb; do dpkg -x "$package" root; done
  )
  PATH="$PATH:$scratch/packages/root/usr/bin:$scratch/packages/root/usr/sbin"
}

# `unpack_from RELEASE PACKAGE…` does the same with another release of Debian, ahead of this one's programs.
unpack_from() {
  local folder=$scratch/$1
  local options=(-qq -o Dir::Etc::sourcelist="$folder/sources.list" -o Dir::Etc::sourceparts=-
    -o Dir::State::lists="$folder/lists" -o Dir::Cache="$folder")
  mkdir -p "$folder/lists/partial"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian $1 main" \
    >"$folder/sources.list"
  (
    cd "$folder" || exit
    apt-get "${options[@]}" update && apt-get "${options[@]}" download "${@:2}"
    for package in *.deb; do dpkg -x "$package" root; done
  )
  PATH="$folder/root/usr/bin:$folder/root/usr/sbin:$PATH"
}

# Debian's docker-compose is too old to print JSON, so this takes conda-forge's.
require_compose() {
  if docker-compose config --help 2>/dev/null | grep -e --format >/dev/null; then return; fi
  micromamba create -q -y -p "$scratch/compose" -c conda-forge docker-compose || return
  mkdir -p "$scratch/tools"
  ln -s "$scratch/compose/bin/docker-compose" "$scratch/tools"
  PATH="$scratch/tools:$PATH"
}

# The compiler is about a tenth faster with jemalloc. No program under test has it.
build() {
  local allocator
  allocator=$(compgen -G "/usr/lib/$(uname -m)-linux-gnu/libjemalloc.so.2" || true)
  LD_PRELOAD=$allocator MALLOC_CONF=thp:always swift build "$@"
}

# The build for the loop of editing and testing recompiles single files, and not whole modules.
edit_folder=.build/programs

build_for_edits() {
  export ORRERY_WHOLE_MODULES=0
  build --scratch-path "$edit_folder" --product orreryPackageTests
  # From Swift 6.4 the manifest does not let the tests depend on the program that they start.
  build --scratch-path "$edit_folder" --product orrery
}

# `test_for_edits FILTER` runs the Swift tests of that build; an empty filter selects all.
test_for_edits() {
  swift test --scratch-path "$edit_folder" --skip-build --disable-xctest --xunit-output "$scratch/swift.xml" ${1:+--filter "$1"}
}

# `report_tests STATUS` lists the failures and skips in the scratch folder's reports, and fails if no test has run.
report_tests() (
  # A runner that has selected no test may leave an empty report, or none.
  find "$scratch" -name "*.xml" -empty -delete
  shopt -s nullglob
  test "$1" -eq 0 || scripts/lib/failed-tests "$scratch"/*.xml
  scripts/lib/skipped-tests "$scratch"/*.xml | sed 's/^/skipped: /'
  return "$1"
)

# Builds the release program and sets `orrery` to its path.
build_release() {
  SWIFTPM_BUILD_DIR=$release_folder build -c release --product orrery
  orrery="$(SWIFTPM_BUILD_DIR=$release_folder swift build -c release --show-bin-path)/orrery"
}

# Sets `orrery` to the program under test, which is built once.
need_program() {
  if test -n "${orrery:-}"; then return; fi
  if test -n "${ORRERY_PROGRAM:-}"; then
    orrery=$(realpath -e "$ORRERY_PROGRAM")
    skip "the release build: ORRERY_PROGRAM names $orrery"
  else
    build_release
  fi
}
