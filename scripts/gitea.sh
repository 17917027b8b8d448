#!/usr/bin/env bash
# Downloads Gitea from conda-forge to the project's cache for the pull request tests:
#   <cache>/gitea/gitea
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=scripts/debian-packages.sh
. "$here/debian-packages.sh"
# shellcheck source=scripts/conda-forge.sh
. "$here/conda-forge.sh"

version=1.25.5
target=$PROJECT_CACHE/gitea
[ -f "$target/$version" ] && exit 0
fetch_conda "$target" "gitea=$version" gitea
touch "$target/$version"
echo "gitea.sh: unpacked Gitea $version"
