#!/usr/bin/env bash
# Stops all that a process has started for two seconds, every ten or so, as happens on a machine that others use as well, until the process
# ends. scripts/test.sh runs it where TEST_PAUSES=1.
# Usage: pauses.sh PID
set -uo pipefail

stopped=()
followers=()

# One that a test has stopped itself has to stay so.
runs() { [[ $(cat "/proc/$1/stat" 2>/dev/null) == *') '[!TZ]* ]]; }

# These stop themselves when their child stops. One that was stopped with it would do so only after the pause, and never go on.
follows_its_child() { [[ $(cat "/proc/$1/comm" 2>/dev/null) =~ ^(nsenter|unshare)$ ]]; }

stop() {
  runs "$1" || return 0
  if follows_its_child "$1"; then
    followers+=("$1")
  else
    kill -STOP "$1" 2>/dev/null && stopped+=("$1")
  fi
}

stop_below() {
  local child
  for child in $(pgrep -P "$1"); do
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
  stop_below "$1"
  sleep 2
  go_on
done
