#!/usr/bin/env bash
# Installs Renovate in .cache/, and prints its report on the Git checkout in the current folder. Renovate runs without a network.
set -euo pipefail
version=44.121.2
folder=${PROJECT_CACHE:-$(dirname "$(realpath "$0")")/../.cache}/renovate-$version
export PATH=$folder/node/bin:$folder/node_modules/.bin:$PATH

if [ ! -x "$folder/node_modules/.bin/renovate" ]; then
  micromamba create --yes --quiet --prefix "$folder/node" --channel conda-forge nodejs=24 >&2
  npm install --prefix "$folder" --ignore-scripts --omit=optional "renovate@$version" >&2
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
RENOVATE_X_IGNORE_RE2=true unshare --map-root-user --net renovate --platform=local --dry-run=extract --base-dir="$work" \
  --report-type=file --report-path="$work/report.json" >&2
cat "$work/report.json"
