#!/usr/bin/env bash
# Extracts an earlier commit, from which a test upgrades the operator.
# Usage: extract-commit.sh COMMIT FOLDER
set -euo pipefail
mkdir -p "$2"
git -C "$(dirname "${BASH_SOURCE[0]}")/.." archive "$1" | tar -x -C "$2"

# A past commit cannot be corrected, so a new advisory or analyzer rule must not fail its build.
sed -i 's/<TreatWarningsAsErrors>true/<TreatWarningsAsErrors>false/' "$2/Directory.Build.props"

# The commit may target an older .NET than the one that is installed.
sed -i 's/"latestFeature"/"latestMajor"/' "$2/global.json"
sed -i 's#</TargetFramework>#&<RollForward>Major</RollForward>#' "$2/Directory.Build.props"
