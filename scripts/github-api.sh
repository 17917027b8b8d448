#!/usr/bin/env bash
# Downloads the OpenAPI description of GitHub's API to the project's cache for the pull request tests:
#   <cache>/github-api/VERSION/api.github.com.json
# The file is extracted from the npm package @octokit/openapi, using the host's npm settings. No code from the package is executed.
set -euo pipefail

version=23.0.2
project=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
target=$project/.cache/github-api/$version
[ -f "$target/api.github.com.json" ] && exit 0

fail() {
  echo "github-api.sh: $*" >&2
  exit 1
}

command -v npm >/dev/null || fail "npm is not installed. Download @octokit/openapi $version manually, and set GITOPS_GITHUB_OPENAPI to the path of its api.github.com.json"
mkdir -p "$target"
work=$(mktemp -d "$target/.work.XXXXXX")
trap 'rm -rf "$work"' EXIT
(cd "$work" && npm pack --silent --ignore-scripts "@octokit/openapi@$version" >/dev/null) || fail "cannot fetch @octokit/openapi $version (see the output above)"
tar xzf "$work"/*.tgz -C "$work" package/generated/api.github.com.json || fail "the @octokit/openapi package does not contain generated/api.github.com.json"
mv "$work/package/generated/api.github.com.json" "$target/api.github.com.json"
echo "github-api.sh: unpacked GitHub's API description $version"
