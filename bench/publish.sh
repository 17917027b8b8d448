#!/usr/bin/env bash
# Builds the operator with the options of the Dockerfile, so that the benchmarks measure the program that the image contains.
# Usage: bench/publish.sh FOLDER
set -euo pipefail
folder=$(realpath -m "$1")
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A restore for a specific runtime modifies the lock files, so build in a copy.
tar -cf - --exclude=bin --exclude=obj src deploy examples LICENSE global.json BannedSymbols.txt .editorconfig Directory.*.props | tar -xf - -C "$work"
rm -rf "$folder"
dotnet publish "$work/src/Cli/Cli.csproj" -c Release --nologo -v quiet --use-current-runtime -o "$folder" \
  -p:ForImage=true -p:DebugType=none -p:RunAnalyzers=false
