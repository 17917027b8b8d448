#!/usr/bin/env bash
# Stops all that a process has started for two seconds, every ten or so, as happens on a machine that others use as well, until the process
# ends. scripts/test-runner.sh runs it if TEST_PAUSES=1.
# Usage: pauses.sh PID
set -uo pipefail

stopped=()
followers=()
declare -A children states names

# One look at all processes: one for each of them would take a tenth of a core.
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
    # One that a test has stopped itself has to stay so.
    [TZ]:*) ;;
    # These stop themselves when their child stops. One that was stopped with it would do so only after the pause, and never go on.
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
