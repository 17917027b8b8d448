#!/usr/bin/env bash
# make kube: a real kube-apiserver and kube-controller-manager of conda-forge, and beside them a real etcd and a kubectl.
# The last line printed is their folder, in the form that KUBEBUILDER_ASSETS takes; a folder of envtest is as good.
# The contract tests hold the sandbox's API server to it, and end-to-end tests run on it (make test-kube).
#   KUBERNETES  another version, such as 1.21.2
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=scripts/debian-packages.sh
. "$here/debian-packages.sh"
# shellcheck source=scripts/conda-forge.sh
. "$here/conda-forge.sh"

version=${KUBERNETES:-1.34.3}
home=$PROJECT_CACHE/kube
bin=$home/$version
mkdir -p "$home"
exec 9> "$home/lock"
flock 9

if [ ! -x "$bin/kube-apiserver" ]; then
  fetch_conda "$bin" "kubernetes-server=$version" kube-controller-manager kube-apiserver || {
    echo "kube.sh: there is no Kubernetes $version; install micromamba, or name a folder of envtest in KUBEBUILDER_ASSETS" >&2
    exit 1
  }
fi
if [ ! -x "$bin/etcd" ]; then
  fetch_deb sid etcd-server "$home/etcd"
  ln -sfn ../etcd/usr/bin/etcd "$bin/etcd"
fi
if [ ! -x "$bin/kubectl" ]; then
  # It speaks to all of these servers for what the tests ask of it.
  fetch_deb trixie kubectl "$home/kubectl"
  ln -sfn ../kubectl/usr/bin/kubectl "$bin/kubectl"
fi
echo "$bin"
