# Builds and runs test programs and prints their results. Sourced by test.sh and test-queue.sh, in the root of the repository.
# An area is the folder name of a test project, such as Operator or Etcd.
# shellcheck shell=bash

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
launcher=() run_analyzers=false

list_areas() {
  local project
  for project in tests/*/*.Tests.csproj tests/Domains/*/*.Tests.csproj; do basename "${project%/*}"; done
}

find_project() { compgen -G "tests/$1/*.Tests.csproj" || compgen -G "tests/Domains/$1/*.Tests.csproj"; }

find_test_program() {
  local project
  project=$(find_project "$1")
  echo "${project%/*}/bin/Release/net11.0/GitOpsOperator.$(basename "$project" .csproj).dll"
}

# abort MESSAGE [LOG]: fails before any test has run.
abort() {
  wait
  [ -z "${2:-}" ] || tail -n 40 "$2"
  echo "$1${2:+ Log: $2}"
  echo "0 passed, 1 failed, 0 skipped"
  exit 1
}

# fetch_optional COMMAND...: a failed download only skips tests, unless TEST_REQUIRE_TOOLS is set. Exit code 65 is a checksum mismatch.
fetch_optional() {
  "$@" && return
  [[ $? != 65 && -z ${TEST_REQUIRE_TOOLS:-} ]] && echo "Notice: $1 failed, so the tests that need its download are skipped." >&2
}

fetch_tools() {
  scripts/binaries.sh sandbox test && fetch_optional scripts/browser.sh || return
  [ -n "${KUBEBUILDER_ASSETS:-}" ] || fetch_optional scripts/kube.sh >"$1/kube-assets"
}

check_prerequisites() { scripts/prerequisites.sh test || abort "Cannot run the tests."; }

# prepare RESULTS TIERS [PROJECT...]: builds the projects (default: the solution) and downloads the tiers' tools in parallel.
prepare() {
  local results=$1 tiers=$2 project fetching=
  shift 2
  if [ "$tiers" = check ]; then
    echo "Building"
  else
    echo "Building, and fetching missing tools (log: $results/fetch.log)"
    fetch_tools "$results" >"$results/fetch.log" 2>&1 &
    fetching=$!
  fi
  for project in "${@:-GitOpsOperator.sln}"; do
    # Profile-guided optimization of the compiler costs more CPU time than it saves in one build.
    DOTNET_TieredPGO=0 dotnet build "$project" -c Release --nologo -v quiet -p:RunAnalyzers="$run_analyzers" \
      -p:TreatWarningsAsErrors="$run_analyzers" >"$results/build.log" 2>&1 || abort "The build failed." "$results/build.log"
  done
  [ -n "$fetching" ] || return 0
  # The downloads are unpacked one at a time, so they finish last unless they have priority.
  (($# > 0)) || nice scripts/compile-ahead.sh >>"$results/build.log" 2>&1
  wait "$fetching" || abort "Cannot fetch the programs that the tests start." "$results/fetch.log"
  grep '^Notice: ' "$results/fetch.log"
  [ -n "${KUBEBUILDER_ASSETS:-}" ] || KUBEBUILDER_ASSETS=$(tail -n 1 "$results/kube-assets")
  export KUBEBUILDER_ASSETS
}

# run_tests LOG TIERS AREA [XUNIT_FILTER...]: runs one test program. The last line of LOG records its exit code.
# If the array $launcher is set, it is the command that starts the program.
run_tests() {
  local log=$1 tiers=$2 area=$3 project tier test_limit program_limit threads=4 tests pauses=
  shift 3
  project=$(find_project "$area")
  for tier in ${tiers//,/ }; do set -- "$@" -trait "tier=$tier"; done

  # Limits in seconds. tests/TestTimeLimit.cs cancels a hanging test. The program's limit stops a test that ignores the cancellation.
  case $tiers in
    check) test_limit=120 program_limit=1200 ;;
    cluster) test_limit=2700 program_limit=3000 ;;
    *storm*) test_limit=10000 program_limit=43200 threads=2 ;;
    *long* | *nightly*) test_limit=3600 program_limit=14400 ;;
    *) test_limit=600 program_limit=1800 ;;
  esac

  # Tests mostly start programs that run for less than a minute. Disabling recompilation saves 25% of their CPU time, and disabling W^X
  # saves 7% of each startup. The domain tests are CPU-bound, so they save a third by optimizing hot code immediately.
  local settings=(DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=7FFF DOTNET_EnableWriteXorExecute=0)
  [[ $project != tests/Domains/* ]] || settings+=(DOTNET_TC_CallCountThreshold=400 DOTNET_TC_CallCountingDelayMs=0)
  # The programs of an end-to-end test use about 14% less CPU if .NET never starts to count their method calls.
  [ "$area" != EndToEnd ] || settings+=(DOTNET_TC_CallCountingDelayMs=FFFFFFF)
  # Dozens of mostly idle Go servers share the cores. With a single thread, they do not spin while they wait for work.
  [[ $area != EndToEnd || $tiers == cluster ]] || settings+=(GOMAXPROCS=1)
  # The sandbox updates mounted Secrets immediately, so a CA rotation need not wait two minutes for the kubelet.
  [[ $area != EndToEnd || $tiers == cluster ]] || settings+=(TEST_FAST_SECRET_SYNC=1)
  [ "$tiers" != check ] || settings+=(TEST_NO_PROCESSES=1)
  # The operator compares each cached result with a fresh computation.
  settings+=(TEST_VERIFY_CACHES=1)

  env "${settings[@]}" TEST_TIME_LIMIT="${TEST_TIME_LIMIT:-$test_limit}" timeout --kill-after=30 "${TEST_PROJECT_LIMIT:-$program_limit}" \
    "${launcher[@]}" dotnet "$(find_test_program "$area")" "$@" \
    -noLogo -noColor -noAutoReporters -maxThreads "$threads" -longRunning 120 -result-trx "${log%.log}.trx" </dev/null >"$log" 2>&1 &
  tests=$!
  [ -z "${TEST_PAUSES:-}" ] || { scripts/pauses.sh "$tests" & pauses=$!; }

  # timeout has its own process group, which Ctrl-C does not reach.
  trap 'kill $pauses "$tests"; wait; exit 130' INT TERM HUP
  local TIMEFORMAT=$'\nCPU seconds: %0U %0S'
  { time wait "$tests"; } 2>>"$log"
  printf 'Exit code: %s\n' $? >>"$log"
  trap - INT TERM HUP
  [ -z "$pauses" ] || { kill "$pauses"; wait "$pauses"; } 2>/dev/null
  report result "$log"
}

# report result|summary|durations LOG...: see test-report.awk. The summary's commands for repeating failed tests use $tiers.
report() {
  local mode=$1
  shift
  awk -v mode="$mode" -v tiers="$tiers" -f scripts/test-report.awk "$@"
}
