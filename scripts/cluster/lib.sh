# Settings and functions for the local Kubernetes cluster. Sourced by the scripts in this folder.
# See docs/development/testing-on-kubernetes.md.
#   CLUSTER_CACHE  programs and images that are kept between runs (default: .cache/cluster)
#   CLUSTER_STATE  keys, logs and disks of the running cluster (default: out/cluster)
# shellcheck shell=bash disable=SC2034,SC2016

fail() {
  echo "$(basename "$0"): $*" >&2
  exit 1
}

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
checkout=$(cd "$here/../.." && pwd)
CLUSTER_CACHE=$(realpath -m "${CLUSTER_CACHE:-$checkout/.cache/cluster}")
CLUSTER_STATE=$(realpath -m "${CLUSTER_STATE:-$checkout/out/cluster}")
export CLUSTER_CACHE CLUSTER_STATE
cache=$CLUSTER_CACHE state=$CLUSTER_STATE
binaries=${GITOPS_SANDBOX_BINARIES:-$checkout/.cache/binaries}
export PATH=$cache/bin:$PATH:/usr/sbin:/sbin KUBECONFIG=$state/pki/admin.kubeconfig KUBECACHEDIR=$state/kubectl

# The control plane has the address NET.1. The node node-N has the address NET.1N, and its pods use 10.244.N.0/24.
net=10.255.0
nodes="node-1 node-2 node-3"

# require_programs PROGRAM=DEBIAN_PACKAGE...
require_programs() {
  local pair missing=()
  for pair in "$@"; do command -v "${pair%=*}" >/dev/null || missing+=("${pair#*=}"); done
  ((${#missing[@]} == 0)) || fail "missing programs. Run: apt-get install ${missing[*]}"
}

# The control plane and each node run as a "machine": a process with its own network, mount and PID namespaces. Killing that process
# terminates everything on the machine. The kernel reuses PIDs, so each PID is stored together with the process's start time.
read_start_time() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | awk '$1 != "Z" { print $20 }'; }

find_machine() {
  local pid since
  [ -f "$state/$1.pid" ] && read -r pid since <"$state/$1.pid" && [ "$(read_start_time "$pid")" = "$since" ] && echo "$pid"
}

# create_machine NAME SCRIPT: the script starts when boot_machine is called, so that the caller can connect the network first.
create_machine() {
  local name=$1 parent pid=
  rm -f "$state/$name.boot"
  setsid unshare --net --mount --uts --ipc --pid --fork --mount-proc \
    bash -c 'until [ -e "$0" ]; do sleep 0.05; done; exec "$@"' "$state/$name.boot" "$here/$2" "$name" \
    >>"$state/logs/$name.log" 2>&1 </dev/null &
  parent=$!
  until [ -n "$pid" ]; do
    kill -0 "$parent" 2>/dev/null || fail "cannot create the namespaces of $name: $(tail -n 1 "$state/logs/$name.log")"
    sleep 0.05
    pid=$(pgrep -P "$parent") || true
  done
  echo "$pid $(read_start_time "$pid")" >"$state/$name.pid"
}

boot_machine() { touch "$state/$1.boot"; }

is_stopped() { ! find_machine "$1" >/dev/null; }

kill_machine() {
  local pid
  if pid=$(find_machine "$1"); then
    kill -KILL "$pid"
    wait_for 60 "$1 to terminate" is_stopped "$1"
  fi
  rm -f "$state/$1.pid"
}

# in_network MACHINE COMMAND...: runs a command in the machine's network namespace.
in_network() {
  local pid
  pid=$(find_machine "$1") || fail "$1 is not running"
  nsenter --target "$pid" --net "${@:2}"
}

# on_machine MACHINE COMMAND...: runs a command in all of the machine's namespaces.
on_machine() {
  local pid
  pid=$(find_machine "$1") || fail "$1 is not running"
  nsenter --target "$pid" --all "${@:2}"
}

# wait_for SECONDS DESCRIPTION COMMAND...
wait_for() {
  local end=$((SECONDS + $1))
  until "${@:3}" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || fail "timed out after $1 s waiting for $2. The logs are in $state/logs"
    sleep 0.3
  done
}

# write_image NAME[,NAME...] ROOT ARCHIVE CONFIG: writes an image with one layer. CONFIG is the "config" object of the image's JSON.
write_image() {
  local work
  work=$(mktemp -d "$3.XXXXXX")
  tar -C "$2" --numeric-owner --sort=name --mtime=@0 -cf "$work/layer.tar" .
  jq -n --argjson config "$4" --arg arch "$(dpkg --print-architecture)" --arg layer "sha256:$(sha256sum <"$work/layer.tar" | cut -c 1-64)" \
    '{architecture: $arch, os: "linux", rootfs: {type: "layers", diff_ids: [$layer]},
      config: ({Env: ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]} + $config)}' >"$work/config.json"
  jq -n --arg names "$1" '[{Config: "config.json", RepoTags: ($names | split(",")), Layers: ["layer.tar"]}]' >"$work/manifest.json"
  tar -C "$work" -cf "$work/image" manifest.json config.json layer.tar
  mv "$work/image" "$3"
  rm -rf "$work"
}
