#!/usr/bin/env bash
# Checks the prerequisites, and then builds the demo and downloads its programs in parallel. Prints the duration of each phase.
# Usage: prepare-demo.sh demo|demo-all [gitea]
set -euo pipefail
cd "$(dirname "$0")/.."

# run_phase TITLE COMMAND...
run_phase() {
  local start=$SECONDS result="done" exit_code=0
  echo "$1..."
  "${@:2}" || { exit_code=$? result=FAILED; }
  echo "$1: $result after $((SECONDS - start)) s"
  return $exit_code
}

run_phase "Checking the prerequisites" scripts/prerequisites.sh "$1"
# Both commands of a pipeline run in parallel and receive Ctrl-C. A background job would ignore that signal.
exec 3>&1
run_phase "Downloading the demo's programs" scripts/binaries.sh demo "$@" >&3 \
  | run_phase "Building the operator, the sandbox and the demo" scripts/build.sh operator tools
