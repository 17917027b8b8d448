#!/usr/bin/env bash
# Implements make kube. Downloads kube-apiserver and kube-controller-manager from conda-forge, and etcd and kubectl from Debian.
# The last line of output is their folder, which has the envtest layout and can be used as KUBEBUILDER_ASSETS.
# The contract tests compare the sandbox's API server with this server, and make test-kube runs the end-to-end tests against it.
#   KUBERNETES  the Kubernetes version, such as 1.21.2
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
    echo "kube.sh: cannot fetch Kubernetes $version. Install micromamba, or set KUBEBUILDER_ASSETS to a folder of envtest binaries" >&2
    exit 1
  }
fi
if [ ! -x "$bin/etcd" ]; then
  fetch_deb sid etcd-server "$home/etcd"
  ln -sfn ../etcd/usr/bin/etcd "$bin/etcd"
fi
if [ ! -x "$bin/kubectl" ]; then
  # One kubectl version is enough, because the commands in the tests work with all of these server versions.
  fetch_deb trixie kubectl "$home/kubectl"
  ln -sfn ../kubectl/usr/bin/kubectl "$bin/kubectl"
fi
echo "$bin"
