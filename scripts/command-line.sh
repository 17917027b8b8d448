#!/usr/bin/env bash
# Builds the CLI packages for a release, without publishing them.
# Usage: command-line.sh FOLDER
#   ARCHIVES       the download URL of the archives, which is written to the krew manifest (default: FOLDER)
#   SYSTEMS        default: linux darwin
#   ARCHITECTURES  default: amd64 arm64
#
#   gitops-operator.VERSION.nupkg             a .NET tool, which requires the ASP.NET Core runtime
#   kubectl-gitops-SYSTEM-ARCHITECTURE.tar.gz a self-contained kubectl plugin
#   gitops.yaml                               the krew manifest for the plugin
set -euo pipefail

folder=${1:?missing argument FOLDER}
mkdir -p "$folder"
folder=$(cd "$folder" && pwd)
cd "$(dirname "${BASH_SOURCE[0]}")/.."
version=$(sed -n 's/.*<Version>\(.*\)<.*/\1/p' Directory.Build.props)

platforms=()
for system in ${SYSTEMS:-linux darwin}; do
  for architecture in ${ARCHITECTURES:-amd64 arm64}; do
    case $system-$architecture in
      linux-amd64 | linux-arm64 | darwin-amd64 | darwin-arm64) platforms+=("$system-$architecture") ;;
      *) echo "command-line.sh: unsupported platform $system-$architecture: use linux or darwin, and amd64 or arm64" >&2 && exit 1 ;;
    esac
  done
done

# macOS has BSD tar, and older versions have no sha256sum.
if [[ $(tar --version) == *GNU* ]]; then tar_options=(--sort=name --owner=0 --group=0); else tar_options=(--uid 0 --gid 0); fi
if command -v sha256sum >/dev/null; then checksum=(sha256sum); else checksum=(shasum -a 256); fi

# Use the real path, because the temporary folder on macOS is behind a symbolic link.
work=$(cd "$(mktemp -d)" && pwd -P)
trap 'rm -rf "$work"' EXIT

# A restore for a specific runtime modifies the lock files, so build in a copy. The locked restore below verifies the package hashes first.
tar -cf - --exclude=bin --exclude=obj src deploy examples LICENSE global.json BannedSymbols.txt .editorconfig Directory.*.props \
  | tar -xf - -C "$work"
project=$work/src/Cli/Cli.csproj
options=(-c Release --nologo -v quiet -p:RunAnalyzers=false -p:DebugType=none -p:PublishDocumentationFile=false -p:PublishReferencesDocumentationFiles=false)
dotnet restore "$project" --locked-mode -p:RejectAdvisories=true -v quiet

dotnet pack "$project" "${options[@]}" --no-restore -p:PackAsTool=true -p:ToolCommandName=gitops-operator -p:PackageId=gitops-operator \
  -p:PackageLicenseExpression=Apache-2.0 -p:Authors=GitOpsOperator -o "$folder"

sed -e '/^#/d' -e "s#\${VERSION}#$version#" -e "s#\${HOMEPAGE}#${HOMEPAGE:-https://example.com}#" deploy/krew/gitops.yaml.template >"$work/gitops.yaml"
for platform in "${platforms[@]}"; do
  runtime=${platform/darwin/osx}
  program=$work/kubectl-gitops-$platform
  # The SDK gives the macOS executable an ad hoc signature, without which Apple silicon does not run it.
  dotnet publish "$project" "${options[@]}" -r "${runtime/amd64/x64}" --self-contained -p:PublishReadyToRun=true -o "$program"
  mv "$program/gitops-operator" "$program/kubectl-gitops"
  cp LICENSE deploy/krew/kubectl_complete-gitops "$program"
  archive=kubectl-gitops-$platform.tar.gz
  tar -cz "${tar_options[@]}" --numeric-owner -f "$folder/$archive" -C "$program" .
  sum=$("${checksum[@]}" "$folder/$archive" | cut -d ' ' -f 1)
  cat >>"$work/gitops.yaml" <<PLATFORM
    - selector:
        matchLabels: {os: ${platform%-*}, arch: ${platform#*-}}
      uri: ${ARCHIVES:-file://$folder}/$archive
      sha256: $sum
      bin: kubectl-gitops
PLATFORM
done
mv "$work/gitops.yaml" "$folder/"
