#!/usr/bin/env bash
# Pins the promtool and amtool images by digest. These programs have access to the operator's token, so a mutable tag is not safe.
#   pin-tools.sh --list    prints the images as NAME:TAG
#   pin-tools.sh FOLDER    pins the images in the manifests and the chart of a copy of deploy/
#     PINS  a space-separated list of NAME:TAG@sha256:… entries. If an image is missing or unknown, the script changes no files.
set -euo pipefail

fail() {
  echo "pin-tools.sh: $*" >&2
  exit 1
}

deploy=${1:?missing argument FOLDER: specify a copy of deploy/}
[ "$deploy" != --list ] || deploy=$(dirname "${BASH_SOURCE[0]}")/../deploy
patches=("$deploy/prometheus/promtool.yaml" "$deploy/alertmanager/amtool.yaml")

# containers maps each image to the name of its init container.
declare -A containers digests
while read -r container image; do
  containers[${image%@*}]=$container
done < <(awk '$1 == "-" && $2 == "name:" { name = $3 } $1 == "image:" { print name, $2 }' "${patches[@]}")
[ "${#containers[@]}" -gt 0 ] || fail "cannot find a promtool or amtool image in $deploy"

if [ "$1" = --list ]; then
  printf '%s\n' "${!containers[@]}" | sort
  exit 0
fi

for pin in ${PINS:-}; do
  [[ $pin =~ ^[^@]+@sha256:[0-9a-f]{64}$ ]] || fail "invalid PINS entry '$pin': use NAME:TAG@sha256: followed by 64 hexadecimal digits"
  [ -n "${containers[${pin%@*}]:-}" ] || fail "unknown image ${pin%@*} in PINS. The images in deploy/ are: ${!containers[*]}"
  digests[${pin%@*}]=${pin#*@}
done

missing=
for image in "${!containers[@]}"; do
  [ -n "${digests[$image]:-}" ] || missing+=" $image"
done
[ -z "$missing" ] || fail "PINS has no digest for$missing. Specify each image as NAME:TAG@sha256:DIGEST. To find a digest, run skopeo inspect docker://NAME:TAG"

for image in "${!containers[@]}"; do
  sed -i "s#^\( *image: $image\)\(@.*\)\{0,1\}\$#\1@${digests[$image]}#" "${patches[@]}"
  container=${containers[$image]}
  sed -i "s#^  $container: .*#  $container: chart#" "$deploy/chart/values.yaml"
  grep -qxF "  $container: chart" "$deploy/chart/values.yaml" || fail "missing toolDigests.$container in the values of the Helm chart"
  sed -i "s#^\(  digests.*/$container:\).*#\1 ${digests[$image]}#" "$deploy/chart/Chart.yaml"
  grep -qF "/$container: ${digests[$image]}" "$deploy/chart/Chart.yaml" || fail "missing digest annotation for $container in Chart.yaml"
done
