#!/usr/bin/env bash
# Simulates an overloaded machine by pausing all descendants of a process for two seconds, about every ten seconds, until the process
# exits. scripts/test-runner.sh runs this script if TEST_PAUSES=1.
# Usage: pauses.sh PID
set -uo pipefail

stopped=()
followers=()
declare -A children states names

# Lists all processes with a single ps call. One call for each process would use 10% of a CPU core.
list_processes() {
  local process parent state name
  children=()
  while read -r process parent state name; do
    children[$parent]+=" $process"
    states[$process]=$state
    names[$process]=$name
  done < <(ps -eo pid=,ppid=,state=,comm=)
}

stop() {
  case ${states[$1]}:${names[$1]} in
    # Skip zombies and processes that a test has stopped, because the script must not resume them.
    [TZ]:*) ;;
    # These programs stop themselves when their child stops. If they were paused too, they would stop again after the pause and hang.
    *:nsenter | *:unshare) followers+=("$1") ;;
    *) kill -STOP "$1" 2>/dev/null && stopped+=("$1") ;;
  esac
}

stop_below() {
  local child
  for child in ${children[$1]:-}; do
    [ "$child" != $$ ] || continue
    stop "$child"
    stop_below "$child"
  done
}

go_on() {
  local process
  for process in "${stopped[@]}" "${followers[@]}"; do kill -CONT "$process" 2>/dev/null; done
  stopped=()
  followers=()
}

trap go_on EXIT
while sleep $((8 + RANDOM % 5)) && [ -d "/proc/$1" ]; do
  list_processes
  stop_below "$1"
  sleep 2
  go_on
done
