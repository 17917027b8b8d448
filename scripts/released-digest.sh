#!/usr/bin/env bash
# Prints the digest of an image in its registry, or nothing if the registry reports that the tag does not exist.
# Any other error fails, so that an outage cannot cause a release to overwrite a version tag.
# Usage: released-digest.sh NAME:TAG
set -euo pipefail

errors=$(mktemp)
trap 'rm -f "$errors"' EXIT
if manifest=$(docker buildx imagetools inspect "$1" --format '{{json .Manifest}}' 2>"$errors"); then
  jq -er .digest <<<"$manifest"
elif ! grep -qF "$1: not found" "$errors"; then
  echo "released-digest.sh: cannot check whether $1 exists: $(<"$errors")" >&2
  exit 1
fi
