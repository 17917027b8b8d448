#!/usr/bin/env bash
# Fails with an explanation if this machine cannot run the local Kubernetes cluster.
set -euo pipefail
# shellcheck source=scripts/cluster/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

alternative="To use another cluster, such as kind, see docs/development/testing-on-kubernetes.md"
[ "$(id -u)" = 0 ] || fail "the local cluster must run as root, because it starts kubelets and mounts volumes. $alternative"
[ -d /sys/fs/cgroup/memory ] || fail "the local cluster requires cgroup v1, but /sys/fs/cgroup/memory does not exist. $alternative"
[ -e /dev/loop-control ] || fail "the local cluster requires loop devices for its volumes. In a container, use --privileged"
[ -e /proc/sys/net/bridge ] || fail "the local cluster requires the kernel module br_netfilter. Run: modprobe br_netfilter"
command -v apt-get >/dev/null || fail "the local cluster requires Debian, because it unpacks Debian packages. $alternative"
require_programs python3=python3 jq=jq openssl=openssl ip=iproute2 mkfs.ext4=e2fsprogs nsenter=util-linux pgrep=procps buildah=buildah \
  debootstrap=debootstrap
for folder in "$cache" "$state" "$here"; do
  case $folder/ in
    /run/* | /var/lib/* | /var/log/*) fail "cannot use $folder: each node mounts its own /run, /var/lib and /var/log. Use another folder" ;;
  esac
done
