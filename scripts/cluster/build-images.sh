#!/usr/bin/env bash
# Builds images from the project's Dockerfiles into CLUSTER_CACHE/images, without using a container registry.
#   build-images.sh OPERATOR_IMAGE SANDBOX_IMAGE [PREVIOUS_IMAGE PREVIOUS_COMMIT]
# An empty SANDBOX_IMAGE skips that image.
# The Dockerfiles' base images are replaced through their build arguments:
#   SDK   Debian 13 with this machine's .NET SDK. Like Ubuntu 24.04, Debian 13 has the packages libssl3t64 and tzdata-legacy.
#   BASE  the libraries of the packages in scripts/image-base.txt, copied from the SDK image
set -euo pipefail
# shellcheck source=scripts/cluster/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=scripts/downloads/lock.sh
. "$checkout/scripts/downloads/lock.sh"
# shellcheck source=scripts/downloads/debian.sh
. "$checkout/scripts/downloads/debian.sh"
(($# == 2 || $# == 4)) || fail "usage: build-images.sh OPERATOR_IMAGE SANDBOX_IMAGE [PREVIOUS_IMAGE PREVIOUS_COMMIT]"

work=$cache/build
mkdir -p "$work/programs" "$cache/images"
printf '[storage]\ndriver = "%s"\ngraphroot = "%s"\nrunroot = "%s"\n' "${STORAGE_DRIVER:-overlay}" "$work/storage" "$work/run" \
  >"$work/storage.conf"
export CONTAINERS_STORAGE_CONF=$work/storage.conf BUILDAH_ISOLATION=chroot IMAGE_BUILDER=buildah

# commit_root ROOT NAME BUILDAH_CONFIG_OPTION...
commit_root() {
  local container
  container=$(buildah from scratch)
  cp -a "$1/." "$(buildah mount "$container")"
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin --env APP_UID=1654 \
    --env ASPNETCORE_HTTP_PORTS=8080 --env DOTNET_RUNNING_IN_CONTAINER=true --env DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=true \
    "${@:3}" "$container"
  buildah commit --quiet --rm "$container" "$2"
}

create_base_images() {
  local sdk=$work/sdk base=$work/base folder
  rm -rf --one-file-system "$sdk" "$base"
  unshare --mount debootstrap --variant=minbase --include=ca-certificates,libstdc++6 trixie "$sdk" "$(debian_base)"

  mkdir -p "$base"/{etc/ssl/certs,home/app,tmp,usr/{bin,lib/ssl,lib64}}
  chmod 1777 "$base/tmp"
  for folder in bin lib lib64; do ln -s "usr/$folder" "$base/$folder"; done
  # Some packages in the list exist only in other releases, so dpkg fails for them.
  { xargs chroot "$sdk" dpkg -L <"$checkout/scripts/image-base.txt" 2>/dev/null || true; } \
    | grep '^/usr/.*/l[id][^/]*\.so[^/]*$' | grep -v /gconv/ | sed 's#^/##' | (cd "$sdk" && xargs cp -P --parents -t "$base")
  # Unlike Ubuntu's libcrypto, Debian's libcrypto requires these two libraries.
  (cd "$sdk" && cp -P --parents usr/lib/*/libz.so.* usr/lib/*/libzstd.so.* "$base")
  cp "$sdk/etc/ssl/certs/ca-certificates.crt" "$base/etc/ssl/certs/"
  ln -s /etc/ssl/certs/ca-certificates.crt "$base/usr/lib/ssl/cert.pem"
  printf 'root:x:0:0:root:/root:/bin/false\napp:x:1654:1654::/home/app:/bin/false\n' >"$base/etc/passwd"
  printf 'root:x:0:\napp:x:1654:\n' >"$base/etc/group"

  cp -a "$(dirname "$(readlink -f "$(command -v dotnet)")")" "$sdk/usr/share/dotnet"
  ln -s /usr/share/dotnet/dotnet "$sdk/usr/bin/dotnet"
  # The build trusts the same CAs as this machine, so that it works behind a proxy.
  cp /etc/ssl/certs/ca-certificates.crt "$sdk/etc/ssl/certs/"
  rm -f "$sdk"/var/cache/apt/archives/*.deb
  commit_root "$sdk" localhost/test-sdk ${NUGET_CERT_REVOCATION_MODE:+--env "NUGET_CERT_REVOCATION_MODE=$NUGET_CERT_REVOCATION_MODE"}
  commit_root "$base" localhost/test-base --user 1654
  rm -rf --one-file-system "$sdk" "$base"
}

# build_image SOURCE_FOLDER IMAGE ARCHIVE BUILD_OPTION...: buildah caches the layers, so an unchanged image is built in seconds.
build_image() {
  local archive=$cache/images/$3.tar id
  IMAGE=$2 "$1/scripts/image.sh" --pull-never --build-arg SDK=localhost/test-sdk --build-arg BASE=localhost/test-base \
    --build-arg "TARGETARCH=$(dpkg --print-architecture)" "${@:4}"
  id="$2 $(buildah inspect --type image --format '{{.FromImageID}}' "$2")"
  [[ ! -e $archive || $(cat "$work/$3.id") != "$id" ]] || return 0

  # buildah adds the prefix localhost/ to an image name, but the kubelet looks for the name without that prefix.
  rm -f "$archive" "$work/image.tar"
  buildah push --quiet "$2" "docker-archive:$work/image.tar:$2"
  echo "$id" >"$work/$3.id"
  mv "$work/image.tar" "$archive"
}

buildah inspect --type image localhost/test-base >/dev/null 2>&1 || create_base_images

# The image gets the builds of Kustomize and Helm that the other tests use, so that the build needs no access to their releases. Debian's
# Kustomize has no list of Go modules, so the image omits the modules' licenses.
options=(--volume "$work/programs:/archives:ro" --build-arg GO_MODULE_PROXY=off)
for program in kustomize helm; do
  [ -x "$binaries/tools/$program" ] || fail "missing $binaries/tools/$program: run make binaries"
  tar -C "$binaries/tools" --dereference --mtime=@0 -c "$program" | gzip --no-name --fast >"$work/programs/$program.tar.gz"
  options+=(--build-arg "${program^^}_URL=file:///archives/$program.tar.gz")
  options+=(--build-arg "${program^^}_SHA256=$(compute_checksum "$work/programs/$program.tar.gz")")
done
build_image "$checkout" "$1" operator "${options[@]}"
[ -z "$2" ] || build_image "$checkout" "$2" sandbox --file sandbox/Dockerfile

(($# == 4)) || exit 0
rm -rf "$work/previous"
"$checkout/scripts/extract-commit.sh" "$4" "$work/previous"
build_image "$work/previous" "$3" previous "${options[@]}"
