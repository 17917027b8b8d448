#!/bin/sh
# Installs the pinned release of Kustomize and its license into a root folder. The Dockerfile runs this script.
#   image-kustomize.sh ROOT ARCHITECTURE
#
# KUSTOMIZE_URL     replaces the download URL, for example with a mirror or a file:// URL. The pinned checksum still applies.
# KUSTOMIZE_SHA256  replaces the pinned checksum. Use it with KUSTOMIZE_URL for another .tar.gz archive that contains the file kustomize.
set -eu
root=$1
architecture=$2

fail() {
  echo "image-kustomize.sh: $*" >&2
  exit 1
}

# To upgrade, change the version and copy both checksums from checksums.txt of the new release.
version=5.8.3
case $architecture in
  amd64) pinned=cb9e31198d3f63b44848bd0afc4c8efc56e6cfef9c93a4a39a211940e6decd61 ;;
  arm64) pinned=9867b76482cfc6d25b546abc1d2b5a32bd137505aba640649b4b378f64f6d68f ;;
  *) fail "unsupported architecture $architecture: use amd64 or arm64" ;;
esac

release=https://github.com/kubernetes-sigs/kustomize/releases/download/kustomize/v$version
url=${KUSTOMIZE_URL:-$release/kustomize_v${version}_linux_$architecture.tar.gz}
expected=${KUSTOMIZE_SHA256:-$pinned}

archive=$(mktemp)
trap 'rm -f "$archive"' EXIT
curl --fail --silent --show-error --location --retry 3 --output "$archive" "$url" \
  || fail "cannot download $url. To use a mirror, set the build argument KUSTOMIZE_URL."

actual=$(sha256sum "$archive" | cut -d ' ' -f 1)
[ "$actual" = "$expected" ] \
  || fail "checksum mismatch for $url: expected $expected, got $actual. To use another archive, set the build argument KUSTOMIZE_SHA256."

mkdir -p "$root/usr/bin"
tar --extract --gzip --no-same-owner --file "$archive" --directory "$root/usr/bin" kustomize
chmod 755 "$root/usr/bin/kustomize"

# Kustomize's license, Apache-2.0, must be distributed with the program. Debian and Ubuntu provide the text.
install -D -m 644 /usr/share/common-licenses/Apache-2.0 "$root/usr/share/doc/kustomize/LICENSE"
