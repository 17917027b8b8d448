#!/usr/bin/env bash
# Builds and runs tests. See docs/development/testing.md.
# Usage: test.sh [--tier TIER[,TIER...]] [AREA | [AREA/]CLASS[.METHOD]]...
# Without a selection, runs all areas. The default tiers are check and test, or all tiers if a class is selected.
# The check tier of all areas also runs the linters and the analyzers.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
# shellcheck source=scripts/test-runner.sh
. scripts/test-runner.sh

tiers=
if [ "${1:-}" = --tier ]; then
  tiers=${2:-}
  [[ ,$tiers =~ ^(,(check|test|long|nightly|storm))+$ ]] \
    || abort "Invalid tier \"$tiers\": use check, test, long, nightly or storm, separated by commas."
  shift 2
fi

# CI runs make test next, so a missing prerequisite must stop it before the build.
[[ $tiers == check && -z ${TEST_REQUIRE_TOOLS:-} ]] || check_prerequisites

# Prints AREA or AREA/CLASS[.METHOD] for each area that contains the selection.
resolve() {
  local name=${1#*/} area project
  for area in $(list_areas); do
    project=$(find_project "$area")
    if [ "$1" = "$area" ]; then
      echo "$area"
    elif [[ $1 != */* || $1 == "$area"/* ]] && grep -rqw --include='*.cs' --exclude-dir={bin,obj} "class ${name%%.*}" "${project%/*}"; then
      echo "$area/$name"
    fi
  done
}

# print_slowest_classes FOLDER: adds up the durations in the folder's TRX files, so that a new slow test is noticed.
print_slowest_classes() {
  echo "The slowest classes, with the summed seconds of their tests:"
  grep -soh '<UnitTestResult [^>]*' "$1"/*.trx | awk '
    match($0, /testName="[^"(]*/) { depth = split(substr($0, RSTART, RLENGTH), name, ".") }
    match($0, / duration="[^"]*/) {
      split(substr($0, RSTART + 11, RLENGTH - 11), time, ":")
      seconds[name[depth - 1]] += time[1] * 3600 + time[2] * 60 + time[3]
    }
    END { for (class in seconds) printf "%6d  %s\n", seconds[class], class }' | sort -nr | head -n 10
}

selections=()
declare -A resolved
for argument in "$@"; do
  mapfile -t found < <(resolve "$argument")
  ((${#found[@]} > 0)) || abort "Unknown area or test class \"$argument\". The areas are: $(list_areas | xargs)."
  selections+=("${found[@]}")
  resolved[$argument]=${found[*]}
done
mapfile -t projects < <(for selection in "${selections[@]}"; do find_project "${selection%%/*}"; done | sort -u)
[[ ${selections[*]} != */* ]] || tiers=${tiers:-check,test,long,nightly,storm}
tiers=${tiers:-check,test}

results=out/test-results/latest
rm -rf "$results"
mkdir -p "$results"
logs=()

if (($# == 0)); then
  # Start the slowest areas first to keep both workers busy until the end.
  mapfile -t selections < <({ printf '%s\n' EndToEnd Operator Etcd Prometheus Cli Preview Forge; list_areas; } | awk '!seen[$0]++')
fi
if [[ $# == 0 && $tiers == check ]]; then
  run_analyzers=true
  logs+=("$results/lint.log")
  { scripts/lint.sh; echo "Exit code: $?"; } >"$results/lint.log" 2>&1 &
fi
prepare "$results" "$tiers" "${projects[@]}"
wait
[ ! -f "$results/lint.log" ] || report result "$results/lint.log"

run_selection() {
  local filter=()
  case $1 in
    */*.*) filter=(-method "*.${1#*/}*") ;;
    */*) filter=(-class "*.${1#*/}") ;;
  esac
  # End-to-end tests share no state and take minutes, so the cases of one class run in parallel too.
  [[ ${1%%/*} != EndToEnd || ,$tiers, != *,@(long|nightly|storm),* ]] || filter+=(-parallelMode all)
  run_tests "$results/${1/\//.}.log" "$tiers" "${1%%/*}" "${filter[@]}"
}
export -f run_selection run_tests find_project find_test_program report
export results tiers
# shellcheck disable=SC2016 # The inner shell expands $1.
printf '%s\n' "${selections[@]}" | xargs -P 2 -n 1 bash -c 'run_selection "$1"' _
# Another run in this checkout may replace the logs, so the summary alone cannot decide the exit code.
workers=$?

for selection in "${selections[@]}"; do
  logs+=("$results/${selection/\//.}.log")
  grep -qs '^Exit code: ' "${logs[-1]}" || abort "The tests of $selection were interrupted."
done

# A class name can exist in several areas, so an argument is unmatched only if none of its areas ran a test.
unmatched=
for argument in "$@"; do
  for selection in ${resolved[$argument]}; do
    grep -qE '^   GitOpsOperator\.[A-Za-z.]+ +Total: 0\b' "$results/${selection/\//.}.log" || continue 2
  done
  unmatched+=" $argument"
done
(($# > 0)) || print_slowest_classes "$results"
UNMATCHED=$unmatched report summary "${logs[@]}" && ((workers == 0))
