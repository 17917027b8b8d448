#!/usr/bin/env bash
# Downloads the programs that the sandbox runs and unpacks them into a cache, without installing them. The cache holds several versions:
#   <cache>/etcd/3.5.16/{etcd,etcdctl,...}   <cache>/prometheus/2.53.3/prometheus   <cache>/alertmanager/0.33.1/{alertmanager,amtool}
#   <cache>/tools/{kubectl,kustomize,helm,helm3,bwrap,ip,...}
#   <cache>/versions   one "PRODUCT VERSION ROLE" line for each version, where ROLE is old, patch or newest
#
# GITOPS_SANDBOX_BINARIES  The cache folder. The default is binaries/ in the project's cache (see debian-packages.sh).
# GITOPS_ETCD_RELEASES     A folder of official etcd releases. Each version has a subfolder that contains etcd, etcdctl and etcdutl.
#                          Tests, storms and the demo then use <cache>/releases, which has these releases instead of Debian's builds.
# The arguments select the products: etcd, prometheus, alertmanager, tools, helm, shellcheck and actionlint.
# The default excludes the two linters, which scripts/lint.sh downloads on demand.
set -euo pipefail

project=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# The number of days after which the script checks Debian sid for a newer version.
newest_days=7

if [ $# -eq 0 ]; then
  set -- etcd prometheus alertmanager tools helm
fi

# shellcheck source=scripts/debian-packages.sh
. "$project/scripts/debian-packages.sh"
# shellcheck source=scripts/conda-forge.sh
. "$project/scripts/conda-forge.sh"
cache=${GITOPS_SANDBOX_BINARIES:-$PROJECT_CACHE/binaries}

fail() {
  echo "binaries.sh: $*" >&2
  exit 1
}

mkdir -p "$cache" || fail "cannot write to $cache. Set GITOPS_SANDBOX_BINARIES to a writable folder"
work=$(mktemp -d "$cache/.work.XXXXXX")
trap 'rm -rf "$work"' EXIT

# The lock prevents concurrent runs from overwriting each other's files.
exec 9>"$cache/.lock"
flock 9

# record PRODUCT ROLE VERSION: stores the version for a role in .roles/PRODUCT-ROLE.
record() {
  mkdir -p "$cache/.roles"
  echo "$3" >"$cache/.roles/$1-$2"
}

# cached PRODUCT ROLE MAX_DAYS: succeeds if the version for the role is cached and has not expired. A MAX_DAYS of 0 means no expiry.
cached() {
  local role_file=$cache/.roles/$1-$2
  [ -f "$role_file" ] || return 1
  [ -x "$cache/$1/$(cat "$role_file")/$1" ] || return 1
  [ "$3" -eq 0 ] || [ -n "$(find "$role_file" -mtime "-$3")" ]
}

# place PRODUCT ROLE VERSION FOLDER: moves a folder into the cache. The rename is atomic, so an interrupted run leaves no partial folder.
place() {
  local target=$cache/$1/$3
  mkdir -p "$cache/$1"
  rm -rf "$target"
  mv "$4" "$target"
  record "$1" "$2" "$3"
  echo "binaries.sh: unpacked $1 $3 ($2)"
}

etcd_from_debian() { # SUITE ROLE MAX_DAYS
  cached etcd "$2" "$3" && return 0
  local tree=$work/etcd-$1
  fetch_deb "$1" etcd-server "$tree/server" || fail "cannot fetch etcd-server from Debian $1 (see the output above). To use official etcd releases instead, set GITOPS_ETCD_RELEASES"
  fetch_deb "$1" etcd-client "$tree/client" || fail "cannot fetch etcd-client from Debian $1 (see the output above). To use official etcd releases instead, set GITOPS_ETCD_RELEASES"
  mkdir -p "$tree/bin"
  find "$tree/server/usr/bin" "$tree/client/usr/bin" -type f -name 'etcd*' -exec cp {} "$tree/bin/" \;
  local version
  version=$("$tree/bin/etcd" --version | sed -n 's/^etcd Version: *//p')
  [ -n "$version" ] || fail "cannot run etcd from Debian $1 on this machine: $("$tree/bin/etcd" --version 2>&1 | head -3)"
  place etcd "$2" "$version" "$tree/bin"
}

etcd_from_releases() {
  local view=$cache/releases folder version product
  rm -rf "$view"
  mkdir -p "$view/etcd"
  for product in prometheus alertmanager tools; do ln -s "../$product" "$view/$product"; done
  for folder in "$GITOPS_ETCD_RELEASES"/*/; do
    if [ ! -x "$folder/etcd" ] || [ ! -x "$folder/etcdctl" ]; then continue; fi
    version=$("$folder/etcd" --version | sed -n 's/^etcd Version: *//p')
    [ -n "$version" ] || fail "cannot run $folder/etcd on this machine"
    ln -sfn "$(realpath "$folder")" "$view/etcd/$version"
    echo "binaries.sh: using etcd $version from $folder"
  done
  [ "$(find "$view/etcd" -mindepth 1 | wc -l)" -ge 3 ] \
    || fail "GITOPS_ETCD_RELEASES=$GITOPS_ETCD_RELEASES needs three subfolders with etcd and etcdctl, such as 3.5.33, 3.6.14 and 3.7.1"
}

prometheus_from_debian() { # SUITE ROLE MAX_DAYS
  cached prometheus "$2" "$3" && return 0
  local tree=$work/prometheus-$1
  fetch_deb "$1" prometheus "$tree/server" || fail "cannot fetch prometheus from Debian $1 (see the output above)"
  # Newer suites ship promtool in a separate package.
  if [ ! -e "$tree/server/usr/bin/promtool" ]; then
    fetch_deb "$1" promtool "$tree/client" || fail "cannot fetch promtool from Debian $1 (see the output above)"
  fi
  mkdir -p "$tree/bin"
  find "$tree" -type f \( -path '*/usr/bin/prometheus' -o -path '*/usr/bin/promtool' \) -exec cp {} "$tree/bin/" \;
  local version
  version=$("$tree/bin/prometheus" --version 2>&1 | sed -n 's/^prometheus, version \([0-9.]*[0-9]\).*/\1/p')
  [ -n "$version" ] || fail "cannot run prometheus from Debian $1 on this machine"
  place prometheus "$2" "$version" "$tree/bin"
}

alertmanager_from_debian() { # SUITE ROLE MAX_DAYS
  cached alertmanager "$2" "$3" && return 0
  local tree=$work/alertmanager-$1 version
  fetch_deb "$1" prometheus-alertmanager "$tree/server" || fail "cannot fetch prometheus-alertmanager from Debian $1 (see the output above)"
  # Debian's build reads the default templates from /usr/share. Official builds embed them.
  mkdir -p "$tree/bin/share/prometheus/alertmanager"
  cp "$tree/server/usr/bin/prometheus-alertmanager" "$tree/bin/alertmanager"
  cp "$tree/server/usr/bin/amtool" "$tree/bin/amtool"
  cp "$tree/server/usr/share/prometheus/alertmanager/"*.tmpl "$tree/bin/share/prometheus/alertmanager/"
  version=$("$tree/bin/alertmanager" --version 2>&1 | sed -n 's/^alertmanager, version \([0-9.]*[0-9]\).*/\1/p')
  [ -n "$version" ] || fail "cannot run alertmanager from Debian $1 on this machine"
  place alertmanager "$2" "$version" "$tree/bin"
}

tool() { # PROGRAM SUITE PACKAGE
  [ -x "$cache/tools/$1" ] && return 0
  local tree=$work/$3 found
  fetch_deb "$2" "$3" "$tree" || fail "cannot fetch $3 from Debian $2 (see the output above)"
  found=$(find "$tree" -type f -path "*bin/$1" | head -1)
  [ -n "$found" ] || fail "Debian package $3 ($2) does not contain $1"
  mkdir -p "$cache/tools"
  cp "$found" "$cache/tools/$1.new"
  mv "$cache/tools/$1.new" "$cache/tools/$1"
  echo "binaries.sh: unpacked $1"
}

# Downloads OpenSSH for the tests of Git over SSH. Includes libwrap, which may be missing on a machine without an SSH server.
ssh_programs() {
  [ -x "$cache/tools/ssh/sshd" ] && return 0
  local tree=$work/ssh target=$work/ssh-programs
  mkdir -p "$target"
  for package in openssh-server openssh-client libwrap0; do
    fetch_deb bookworm "$package" "$tree/$package" || fail "cannot fetch $package from Debian bookworm (see the output above)"
  done
  find "$tree" -type f \( -path '*/sbin/sshd' -o -path '*/bin/ssh' -o -path '*/bin/ssh-keygen' \) -exec cp {} "$target/" \;
  find "$tree" -name 'libwrap.so*' -exec cp -P {} "$target/" \;
  mkdir -p "$cache/tools"
  rm -rf "$cache/tools/ssh"
  mv "$target" "$cache/tools/ssh"
  echo "binaries.sh: unpacked sshd, ssh"
}

# Downloads strace and its libraries for the slow-disk fault.
strace_program() {
  [ -x "$cache/tools/strace" ] && return 0
  local tree=$work/strace target=$work/strace-program
  mkdir -p "$target"
  for package in strace libunwind8 liblzma5; do
    fetch_deb bookworm "$package" "$tree/$package" || fail "cannot fetch $package from Debian bookworm (see the output above)"
  done
  find "$tree" \( -name 'libunwind*.so*' -o -name 'liblzma.so*' -o -path '*/bin/strace' \) -exec cp -P {} "$target/" \;
  mkdir -p "$cache/tools"
  rm -rf "$cache/tools/strace.d"
  mv "$target" "$cache/tools/strace.d"
  # shellcheck disable=SC2016 # The generated script expands the variables.
  printf '%s\n' '#!/bin/sh' 'here=$(dirname "$0")/strace.d' 'LD_LIBRARY_PATH=$here exec "$here/strace" "$@"' >"$cache/tools/strace.new"
  chmod +x "$cache/tools/strace.new"
  mv "$cache/tools/strace.new" "$cache/tools/strace"
  echo "binaries.sh: unpacked strace"
}

# Downloads libfaketime, which storms preload to shift a program's wall clock. It works only with dynamically linked programs.
clock_library() {
  [ -e "$cache/tools/libfaketime.so.1" ] && return 0
  fetch_deb bookworm libfaketime "$work/libfaketime" || fail "cannot fetch libfaketime from Debian bookworm (see the output above)"
  mkdir -p "$cache/tools"
  find "$work/libfaketime" -name libfaketimeMT.so.1 -exec cp {} "$cache/tools/libfaketime.new" \;
  mv "$cache/tools/libfaketime.new" "$cache/tools/libfaketime.so.1"
  echo "binaries.sh: unpacked libfaketime"
}

# Debian does not package Helm, so it is downloaded from conda-forge. The chart tests are skipped if the download fails.
helm_program() { # NAME VERSION
  local stamp=$cache/tools/.helm-$2
  [ -x "$cache/tools/$1" ] && [ -f "$stamp" ] && return 0
  if ! fetch_conda "$work/$1" "kubernetes-helm=$2" helm; then
    echo "binaries.sh: cannot fetch Helm $2 (see the output above). Tests that need Helm will be skipped" >&2
    return 0
  fi
  mkdir -p "$cache/tools"
  mv -f "$work/$1/helm" "$cache/tools/$1"
  touch "$stamp"
  echo "binaries.sh: unpacked helm $2"
}

for product in "$@"; do
  case $product in
    etcd)
      if [ -n "${GITOPS_ETCD_RELEASES:-}" ]; then
        etcd_from_releases
      else
        etcd_from_debian bookworm old 0
        etcd_from_debian trixie patch 0
        etcd_from_debian sid newest $newest_days
      fi
      ;;
    prometheus)
      prometheus_from_debian bookworm old 0
      prometheus_from_debian trixie patch 0
      prometheus_from_debian sid newest $newest_days
      ;;
    alertmanager)
      alertmanager_from_debian bookworm old 0
      alertmanager_from_debian sid newest $newest_days
      ;;
    tools)
      tool kubectl trixie kubectl
      tool kustomize trixie kustomize
      ssh_programs
      command -v bwrap >/dev/null || tool bwrap bookworm bubblewrap
      command -v strace >/dev/null || strace_program
      tool busybox bookworm busybox-static
      clock_library
      # Prefer the host's ip command, because Debian's build needs libraries that the host may lack.
      command -v ip >/dev/null || [ -x /sbin/ip ] || [ -x /usr/sbin/ip ] || tool ip bookworm iproute2
      ;;
    helm)
      helm_program helm 4.2.0
      # The oldest supported release, as listed in docs/compatibility.md.
      helm_program helm3 3.14.4
      ;;
    shellcheck) tool shellcheck bookworm shellcheck ;;
    actionlint) [ -x "$cache/tools/actionlint" ] || fetch_conda "$cache/tools" actionlint=1.7.12 actionlint ;;
    *) fail "unknown product $product: use etcd, prometheus, alertmanager, tools, helm, shellcheck or actionlint" ;;
  esac
done

for role_file in "$cache"/.roles/*; do
  [ -f "$role_file" ] || continue
  name=$(basename "$role_file")
  echo "${name%%-*} $(cat "$role_file") ${name#*-}"
done | sort >"$cache/.versions.new"
mv "$cache/.versions.new" "$cache/versions"
