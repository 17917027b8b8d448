#!/usr/bin/env bash
# Builds all release files except the image, without publishing them.
# Usage: release.sh VERSION [FOLDER]   (default: out/release)
#   IMAGE  The operator's image. Use NAME@sha256:… for a pushed image, or NAME to refer to the image by the tag VERSION.
#          The default is gitops-operator, which make image builds.
#   PINS   A space-separated NAME:TAG@sha256:… entry for each image of pin-tools.sh --list. Use "none" for a trial if IMAGE has no digest.
#
#   install.yaml                  all manifests, rendered from deploy/ with Kustomize
#   gitops-operator-VERSION.tgz   the Helm chart
#   output of command-line.sh     the CLI as a .NET tool and as a kubectl plugin
#   gitops-operator.cdx.json      the operator's CycloneDX SBOM (the image has a separate list for its Ubuntu packages)
#   SHA256SUMS                    the checksums of these files
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

fail() {
  echo "release.sh: $*" >&2
  exit 1
}

version=${1:?VERSION is missing: make release VERSION=1.2.3; PINS gives the digests of the tools, or is none for a trial}
folder=${2:-out/release}
project=$(sed -n 's/.*<Version>\(.*\)<.*/\1/p' Directory.Build.props)
[ "$version" = "$project" ] || fail "Directory.Build.props has version $project, not $version: the program would say another one than its release. Change it there first"

image=${IMAGE:-gitops-operator}
name=${image%%@*} digest=
case $image in
  *@sha256:*) digest=${image#*@} ;;
  *@*) fail "IMAGE is '$image'; after the @ stands a digest: sha256:…" ;;
esac
# Check only the last path component, because a registry's port also contains a colon.
[[ ${name##*/} != *:* ]] || fail "IMAGE is '$image'; give it without a tag: a release is named by its version or by a digest"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r deploy "$work/deploy"
if [ "${PINS:-}" != none ]; then
  scripts/pin-tools.sh "$work/deploy" || fail "a release names promtool and amtool by digest; for a trial with an image of your own, give PINS=none"
elif [ -n "$digest" ]; then
  fail "PINS=none is for a trial; a release that names its IMAGE by digest names promtool and amtool so, too"
fi

tools=${GITOPS_SANDBOX_BINARIES:-${PROJECT_CACHE:-.cache}/binaries}/tools
program() {
  if [ -x "$tools/$1" ]; then echo "$tools/$1"; else command -v "$1" || fail "there is no $1: install it, or have make binaries fetch it"; fi
}
kubectl=$(program kubectl)
helm=$(program helm)

if [ "$folder" = out/release ]; then
  rm -rf "$folder"
elif [ -n "$(ls -A "$folder" 2>/dev/null)" ]; then
  fail "$folder is not empty; name a new folder, since nothing in it is deleted"
fi
mkdir -p "$folder"
folder=$(cd "$folder" && pwd)

{
  printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [../deploy]\nimages:\n  - name: gitops-operator\n    newName: %s\n' "$name"
  if [ -n "$digest" ]; then printf '    digest: %s\n' "$digest"; else printf '    newTag: %s\n' "$version"; fi
} >"$work/kustomization.yaml"
mkdir "$work/release"
mv "$work/kustomization.yaml" "$work/release/"
"$kubectl" kustomize "$work/release" >"$folder/install.yaml"

sed -i -e "s#^  repository: .*#  repository: $name#" -e "s#^  digest: .*#  digest: \"$digest\"#" "$work/deploy/chart/values.yaml"
"$helm" package "$work/deploy/chart" --version "$version" --app-version "$version" --destination "$folder" >/dev/null

scripts/command-line.sh "$folder" >"$work/command-line.log" || fail "command-line.sh ended with an error: $(tail -n 20 "$work/command-line.log")"

dotnet tool restore --verbosity quiet >/dev/null
dotnet restore src/Operator/Operator.csproj --locked-mode --verbosity quiet
dotnet dotnet-CycloneDX src/Operator/Operator.csproj --disable-package-restore --set-name gitops-operator --set-version "$version" \
  --output "$folder" --filename gitops-operator.cdx.json --output-format Json >"$work/sbom.log" || fail "CycloneDX ended with an error: $(tail -n 20 "$work/sbom.log")"

(cd "$folder" && sha256sum -- * >"$work/SHA256SUMS" && mv "$work/SHA256SUMS" .)
[ -n "$digest" ] || echo "release.sh: the image is named by its tag, $name:$version, which can be moved; IMAGE=NAME@sha256:… names one that was pushed" >&2
echo "release.sh: $folder: $(cd "$folder" && echo *)"
