#!/usr/bin/env bash
# Builds and runs tests. See docs/development/testing.md.
# Usage: test.sh [--tier TIER[,TIER...]] [AREA | [AREA/]CLASS[.METHOD]]...
# Without a selection, runs the linters and all areas. The default tiers are check and test, or all tiers if a class is selected.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
# shellcheck source=scripts/test-runner.sh
. scripts/test-runner.sh

tiers=
if [ "${1:-}" = --tier ]; then
  tiers=${2:-}
  [[ ,$tiers =~ ^(,(check|test|long|storm))+$ ]] || abort "Invalid tier \"$tiers\": use check, test, long or storm, separated by commas."
  shift 2
fi

[ "$tiers" = check ] || check_prerequisites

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

selections=() projects=()
declare -A resolved
for argument in "$@"; do
  mapfile -t found < <(resolve "$argument")
  ((${#found[@]} > 0)) || abort "Unknown area or test class \"$argument\". The areas are: $(list_areas | xargs)."
  selections+=("${found[@]}")
  resolved[$argument]=${found[*]}
  for selection in "${found[@]}"; do projects+=("$(find_project "${selection%%/*}")"); done
done
[[ ${selections[*]} != */* ]] || tiers=${tiers:-check,test,long,storm}
tiers=${tiers:-check,test}

results=out/test-results/latest
rm -rf "$results"
mkdir -p "$results"
logs=()

if (($# == 0)); then
  # Start the slowest areas first to keep both workers busy until the end.
  mapfile -t selections < <({ printf '%s\n' EndToEnd Operator Etcd; list_areas; } | awk '!seen[$0]++')
  logs+=("$results/lint.log")
  { scripts/lint.sh; echo "Exit code: $?"; } >"$results/lint.log" 2>&1 &
fi
prepare "$results" "$tiers" "${projects[@]}"
wait
(($# > 0)) || report result "$results/lint.log"

run_selection() {
  local filter=()
  case $1 in
    */*.*) filter=(-method "*.${1#*/}*") ;;
    */*) filter=(-class "*.${1#*/}") ;;
  esac
  # End-to-end tests share no state and take minutes, so the cases of one class run in parallel too.
  [[ ${1%%/*} != EndToEnd || ,$tiers, != *,@(long|storm),* ]] || filter+=(-parallelMode all)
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
UNMATCHED=$unmatched report summary "${logs[@]}" && ((workers == 0))
