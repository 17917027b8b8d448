# Source this file to download Debian packages without installing them:
#
#   fetch_deb SUITE PACKAGE DESTDIR      unpacks a binary package, unless DESTDIR already exists
#   deb_version SUITE PACKAGE            prints the suite's current version of the package
#
# The functions do not require root. apt uses private sources, lists and caches under $PACKAGE_CACHE and does not modify the host's state.
# The archive URL is read from the host's apt configuration, so mirrors, proxies and apt.conf still apply.
# shellcheck shell=bash

# The project's cache folder. The default is .cache/ in the repository root.
PROJECT_CACHE=${PROJECT_CACHE:-$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)/.cache}
PACKAGE_CACHE=${PACKAGE_CACHE:-$PROJECT_CACHE/apt}

# Prints the base URL (before /dists/) of the host's first Debian suite, excluding -updates and -security.
# --print-uris reads only the configuration, so it needs neither root nor an earlier apt-get update.
debian_base() {
  local base
  base=$(apt-get update --print-uris -o Dir::State::Lists="$PACKAGE_CACHE/none" -o Acquire::Languages=none 2>/dev/null |
    sed -n "s#^'\(.*\)/dists/[a-z0-9.]*/main/binary-[a-z0-9]*/Packages.*#\1#p" | head -n 1) || true
  if [ -z "$base" ]; then
    echo "debian-packages: no Debian archive is configured (apt-get update --print-uris lists no .../dists/SUITE/main URL). Add an archive to /etc/apt/sources.list.d, or set GITOPS_SANDBOX_BINARIES to a folder that already contains the programs" >&2
    return 1
  fi
  printf '%s\n' "$base"
}

# Runs an apt command that uses only the given suite.
suite_apt() {
  local suite=$1 tool=$2; shift 2
  local home=$PACKAGE_CACHE/$suite
  "$tool" -q=1 \
    -o Dir::Etc::SourceList="$home/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::State::Lists="$home/lists" -o Dir::State::status="$home/status" -o Dir::State::extended_states="$home/extended_states" \
    -o Dir::Cache="$home/cache" -o Dir::Etc::Preferences=/dev/null -o Dir::Etc::PreferencesParts=/dev/null \
    -o Acquire::Languages=none -o Acquire::Retries=3 -o APT::Sandbox::User=root -o Debug::NoLocking=true "$@"
}

# Downloads the suite's package lists if they are missing or older than a day. In sid, older lists can refer to deleted files.
refresh_suite() {
  local suite=$1 home=$PACKAGE_CACHE/$1 base keyring=/usr/share/keyrings/debian-archive-keyring.gpg signed=
  mkdir -p "$home/lists/partial" "$home/cache/archives/partial"
  (
    flock 9
    if [ -n "$(find "$home/fetched" -mmin -1440 2>/dev/null)" ]; then exit 0; fi
    base=$(debian_base) || exit 1
    if [ -f "$keyring" ]; then signed="[signed-by=$keyring] "; fi
    : > "$home/status"
    printf 'deb %s%s %s main\n' "$signed" "$base" "$suite" > "$home/sources.list"
    if ! suite_apt "$suite" apt-get update -o APT::Update::Error-Mode=any > "$home/update.log" 2>&1; then
      echo "debian-packages: cannot fetch the package lists for Debian $suite. Output of apt:" >&2
      cat "$home/update.log" >&2
      exit 1
    fi
    touch "$home/fetched"
  ) 9> "$home/lock"
}

deb_version() {
  refresh_suite "$1" || return 1
  suite_apt "$1" apt-cache show --no-all-versions "$2" | sed -n 's/^Version: //p' | head -n 1
}

fetch_deb() {
  local suite=$1 package=$2 destination=$3 download
  if [ -d "$destination" ]; then return 0; fi
  refresh_suite "$suite" || return 1
  mkdir -p "$(dirname "$destination")"
  download=$(mktemp -d "$destination.XXXXXX") || return 1
  # Unpack to a temporary folder and rename it, so that an interrupted run does not leave a partial DESTDIR.
  if (cd "$download" && suite_apt "$suite" apt-get download "$package" > download.log 2>&1 && dpkg -x ./*.deb unpacked); then
    chmod 755 "$download/unpacked"
    # If a concurrent run created DESTDIR first, discard this copy.
    mv -T "$download/unpacked" "$destination" 2>/dev/null || [ -d "$destination" ]
    rm -rf "$download"
  else
    echo "debian-packages: cannot fetch package $package from Debian $suite:" >&2
    cat "$download/download.log" >&2
    # The package list may be outdated, so force a refresh on the next attempt.
    rm -rf "$download" "$PACKAGE_CACHE/$suite/fetched"
    return 1
  fi
}
