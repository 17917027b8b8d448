#!/usr/bin/env bash
# Pins the promtool and amtool images by digest. These programs have access to the operator's token, so a mutable tag is not safe.
#   pin-tools.sh --list    prints the images as NAME:TAG
#   pin-tools.sh FOLDER    pins the images in the manifests and chart values of a copy of deploy/
#     PINS  a space-separated list of NAME:TAG@sha256:… entries. If an image is missing or unknown, the script changes no files.
set -euo pipefail

fail() {
  echo "pin-tools.sh: $*" >&2
  exit 1
}

deploy=${1:?FOLDER is missing: a copy of deploy/}
[ "$deploy" != --list ] || deploy=$(dirname "${BASH_SOURCE[0]}")/../deploy
patches=("$deploy/prometheus/promtool.yaml" "$deploy/alertmanager/amtool.yaml")

# containers maps each image to the name of its init container.
declare -A containers digests
while read -r container image; do
  containers[${image%@*}]=$container
done < <(awk '$1 == "-" && $2 == "name:" { name = $3 } $1 == "image:" { print name, $2 }' "${patches[@]}")
[ "${#containers[@]}" -gt 0 ] || fail "$deploy names no image with promtool or amtool"

if [ "$1" = --list ]; then
  printf '%s\n' "${!containers[@]}" | sort
  exit 0
fi

for pin in ${PINS:-}; do
  [[ $pin =~ ^[^@]+@sha256:[0-9a-f]{64}$ ]] || fail "PINS has '$pin', which is not NAME:TAG@sha256: with 64 hexadecimal digits"
  [ -n "${containers[${pin%@*}]:-}" ] || fail "PINS has ${pin%@*}, which deploy/ does not name; it names ${!containers[*]}"
  digests[${pin%@*}]=${pin#*@}
done

missing=
for image in "${!containers[@]}"; do
  [ -n "${digests[$image]:-}" ] || missing+=" $image"
done
[ -z "$missing" ] || fail "PINS has no digest of$missing. Give each as NAME:TAG@sha256:…; skopeo inspect docker://NAME:TAG prints it"

for image in "${!containers[@]}"; do
  sed -i "s#^\( *image: $image\)\(@.*\)\{0,1\}\$#\1@${digests[$image]}#" "${patches[@]}"
  sed -i "s#^  ${containers[$image]}: \(\"\"\|sha256:.*\)\$#  ${containers[$image]}: ${digests[$image]}#" "$deploy/chart/values.yaml"
  grep -qxF "  ${containers[$image]}: ${digests[$image]}" "$deploy/chart/values.yaml" || fail "the chart has no toolDigests.${containers[$image]}"
done
