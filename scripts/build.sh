#!/usr/bin/env bash
# Builds the operator to out/, and the sandbox and the demo to out/tools/. The tests reuse this build, and make check runs the analyzers.
# Usage: build.sh [operator] [tools]
set -euo pipefail
cd "$(dirname "$0")/.."

# Profile-guided optimization of the compiler costs more CPU time than it saves in one build.
export DOTNET_TieredPGO=0

# publish PROJECT FOLDER
publish() { dotnet publish "$1" -c Release -o "$2" --nologo -v quiet -p:RunAnalyzers=false; }

for target in "$@"; do
  case $target in
    # A precompiled assembly is newer than its original, so publish would never replace it.
    operator) rm -f out/*.dll; publish src/Cli/Cli.csproj out; echo "Built out/gitops-operator" ;;
    tools) publish demo/Demo.csproj out/tools; echo "Built out/tools/gitops-sandbox and out/tools/gitops-demo" ;;
    *) echo "Unknown target \"$target\": use operator or tools." >&2; exit 1 ;;
  esac
done
