#!/usr/bin/env bash
# Builds the CLI packages for a release, without publishing them.
# Usage: command-line.sh FOLDER
#   ARCHIVES       the download URL of the archives, which is written to the krew manifest (default: FOLDER)
#   ARCHITECTURES  default: amd64 arm64
#
#   gitops-operator.VERSION.nupkg            a .NET tool, which requires the ASP.NET Core runtime
#   kubectl-gitops-linux-ARCHITECTURE.tar.gz a self-contained kubectl plugin
#   gitops.yaml                              the krew manifest for the plugin
set -euo pipefail

folder=${1:?missing argument FOLDER}
mkdir -p "$folder"
folder=$(cd "$folder" && pwd)
cd "$(dirname "${BASH_SOURCE[0]}")/.."
version=$(sed -n 's/.*<Version>\(.*\)<.*/\1/p' Directory.Build.props)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A restore for a specific runtime modifies the lock files, so build in a copy. The locked restore below verifies the package hashes first.
tar c --exclude=bin --exclude=obj src deploy examples global.json BannedSymbols.txt .editorconfig Directory.Build.props Directory.Packages.props \
  | tar x -C "$work"
project=$work/src/Operator/Operator.csproj
options=(-c Release --nologo -v quiet -p:RunAnalyzers=false -p:DebugType=none -p:PublishDocumentationFile=false -p:PublishReferencesDocumentationFiles=false)
dotnet restore "$project" --locked-mode -v quiet

dotnet pack "$project" "${options[@]}" --no-restore -p:PackAsTool=true -p:ToolCommandName=gitops-operator -p:PackageId=gitops-operator \
  -p:PackageLicenseExpression=Apache-2.0 -p:Authors=GitOpsOperator \
  -p:Description="Validates and plans documents of GitOps Operator and asks the one that runs in a cluster" -o "$folder"

sed -e '/^#/d' -e "s#\${VERSION}#$version#" -e "s#\${HOMEPAGE}#${HOMEPAGE:-https://example.com}#" deploy/krew/gitops.yaml.template >"$work/gitops.yaml"
for architecture in ${ARCHITECTURES:-amd64 arm64}; do
  case $architecture in
    amd64) runtime=linux-x64 ;;
    arm64) runtime=linux-arm64 ;;
    *) echo "command-line.sh: unsupported architecture $architecture: use amd64 or arm64" >&2 && exit 1 ;;
  esac
  program=$work/kubectl-gitops-$architecture
  dotnet publish "$project" "${options[@]}" -r "$runtime" --self-contained -o "$program"
  mv "$program/gitops-operator" "$program/kubectl-gitops"
  cp LICENSE deploy/krew/kubectl_complete-gitops "$program"
  archive=kubectl-gitops-linux-$architecture.tar.gz
  tar cz --sort=name --owner=0 --group=0 --numeric-owner -f "$folder/$archive" -C "$program" .
  sum=$(sha256sum "$folder/$archive" | cut -d ' ' -f 1)
  cat >>"$work/gitops.yaml" <<PLATFORM
    - selector:
        matchLabels: {os: linux, arch: $architecture}
      uri: ${ARCHIVES:-file://$folder}/$archive
      sha256: $sum
      bin: kubectl-gitops
PLATFORM
done
mv "$work/gitops.yaml" "$folder/"
