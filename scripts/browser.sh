#!/usr/bin/env bash
# Downloads a headless browser and axe-core to the project's cache for the tests of the web UI:
#   .cache/browser/chromium      starts the browser
#   .cache/browser/axe.min.js    checks a page for accessibility problems
# tools.lock cannot pin the browser, because the required packages depend on the host's libraries. On Debian, apt selects and verifies
# them. On other distributions, with a mirror, or if the download fails, the tests use an installed Chromium.
set -euo pipefail
# shellcheck source=scripts/downloads/lock.sh
. "$(dirname "${BASH_SOURCE[0]}")/downloads/lock.sh"
# shellcheck source=scripts/downloads/debian.sh
. "$scripts/downloads/debian.sh"

"$scripts/binaries.sh" axe-core
target=$PROJECT_CACHE/browser
[ ! -x "$target/chromium" ] || exit 0

# use_installed_browser ERROR: ends the script, and fails with the error if no browser is installed.
use_installed_browser() {
  local installed
  installed=$(command -v chromium-headless-shell || command -v chromium || command -v chromium-browser) || fail "$1"
  printf '#!/bin/sh\nexec "%s" --headless "$@"\n' "$installed" >"$target/chromium"
  chmod +x "$target/chromium"
  exit 0
}

if [ -n "$mirror" ] || ! debian_base >/dev/null; then
  use_installed_browser "Cannot find a browser for the tests of the web UI. Install Chromium."
fi

suite=$(. /etc/os-release && echo "${VERSION_CODENAME:-sid}")
work=$(mktemp -d "$target/.work.XXXXXX")
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/packages/partial"
# The download conflicts with a newer Chromium from the security archive. The subshell contains the exit of a failed refresh.
if ! (refresh_suite "$suite" && suite_apt "$suite" apt-get install --download-only --yes --no-install-recommends \
  -o Dir::State::status=/var/lib/dpkg/status -o Dir::Cache::archives="$work/packages" \
  chromium-headless-shell fonts-inter fonts-jetbrains-mono) >"$work/apt.log" 2>&1; then
  use_installed_browser "$(cat "$work/apt.log")"$'\n'"Cannot download Chromium from Debian $suite. Install Chromium."
fi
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
mv "$work/chromium" "$target/"
echo "Unpacked $("$target/chromium" --version)"
