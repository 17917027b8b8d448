#!/usr/bin/env bash
# Downloads a headless browser and axe-core to the project's cache for the tests of the web UI:
#   .cache/browser/chromium      starts the browser
#   .cache/browser/axe.min.js    checks a page for accessibility problems
# The browser and its missing libraries are downloaded from the host's Debian release, and axe-core from npm. The packages are only
# unpacked, not installed.
set -euo pipefail

axe=4.14.1
project=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/debian-packages.sh
. "$project/scripts/debian-packages.sh"
target=$PROJECT_CACHE/browser
[ -x "$target/chromium" ] && [ -f "$target/axe.min.js" ] && exit 0

fail() {
  echo "browser.sh: $*" >&2
  exit 1
}

command -v npm >/dev/null || fail "npm is not installed"
command -v dpkg >/dev/null || fail "dpkg is not installed. This script requires Debian"
suite=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
[ -n "$suite" ] || fail "cannot determine the Debian release: /etc/os-release has no VERSION_CODENAME"
mkdir -p "$target"
work=$(mktemp -d "$target/.work.XXXXXX")
trap 'rm -rf "$work"' EXIT

(cd "$work" && npm pack --silent --ignore-scripts "axe-core@$axe" >/dev/null) || fail "cannot fetch axe-core $axe (see the output above)"
tar xzf "$work"/axe-core-*.tgz -C "$work" package/axe.min.js || fail "the axe-core package does not contain axe.min.js"

refresh_suite "$suite"
mkdir -p "$work/packages/partial"
suite_apt "$suite" apt-get install --download-only --yes --no-install-recommends \
  -o Dir::State::status=/var/lib/dpkg/status -o Dir::Cache::archives="$work/packages" \
  chromium-headless-shell fonts-inter fonts-jetbrains-mono > "$work/apt.log" 2>&1 || { cat "$work/apt.log" >&2; fail "cannot fetch Chromium from Debian $suite"; }
for package in "$work"/packages/*.deb; do dpkg -x "$package" "$work/root"; done

# Use fixed fonts so that screenshots look the same on every machine.
cat > "$work/root/fonts.conf" <<EOF
<?xml version="1.0"?>
<!DOCTYPE fontconfig SYSTEM "fonts.dtd">
<fontconfig>
  <dir>$target/root/usr/share/fonts</dir>
  <cachedir>$target/fonts</cachedir>
  <alias binding="strong"><family>system-ui</family><prefer><family>Inter</family></prefer></alias>
  <alias binding="strong"><family>sans-serif</family><prefer><family>Inter</family></prefer></alias>
  <alias binding="strong"><family>ui-monospace</family><prefer><family>JetBrains Mono</family></prefer></alias>
  <alias binding="strong"><family>monospace</family><prefer><family>JetBrains Mono</family></prefer></alias>
</fontconfig>
EOF
cat > "$work/chromium" <<EOF
#!/bin/sh
libraries=\$(echo $target/root/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH="\$libraries:\$libraries/pulseaudio" FONTCONFIG_FILE=$target/root/fonts.conf
exec $target/root/usr/lib/chromium/chromium-headless-shell "\$@"
EOF
chmod +x "$work/chromium"
rm -rf "$target/root"
mv "$work/root" "$target/root"
mv "$work/package/axe.min.js" "$work/chromium" "$target/"
echo "browser.sh: unpacked $("$target/chromium" --version), axe-core $axe"
