#!/usr/bin/env bash
# Builds the container image with the first working builder: docker, podman or buildah.
#   IMAGE          the image name (default: gitops-operator:VERSION, which matches deploy/)
#   IMAGE_BUILDER  docker, podman or buildah, to use only that builder
#   PLATFORM       linux/amd64 or linux/arm64 (default: this machine's platform)
# Arguments are passed to the builder.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

version=$(sed -n 's/.*<Version>\(.*\)<.*/\1/p' Directory.Build.props)
image=${IMAGE:-gitops-operator:$version}
[ -z "${PLATFORM:-}" ] || set -- --platform "$PLATFORM" "$@"

fail() {
  echo "image.sh: $*" >&2
  exit 1
}

# Succeeds and prints the reason if a builder is unusable. For example, docker can be installed while its daemon is not running.
unusable() {
  command -v "$1" >/dev/null || { echo "not installed"; return 0; }
  local said
  said=$("$1" info 2>&1 >/dev/null) || { echo "installed, but does not work: $(tail -n 1 <<<"$said")"; return 0; }
  # The legacy builder leaves BUILDPLATFORM empty, which the Dockerfile needs.
  [ "$1" != docker ] || docker buildx version >/dev/null 2>&1 \
    || { echo "installed, but lacks Buildx. Install the package docker-buildx or docker-buildx-plugin"; return 0; }
  return 1
}

case ${IMAGE_BUILDER:-} in
  '') builders=(docker podman buildah) ;;
  docker | podman | buildah) builders=("$IMAGE_BUILDER") ;;
  *) fail "invalid IMAGE_BUILDER '$IMAGE_BUILDER': use docker, podman or buildah" ;;
esac

reasons=
for builder in "${builders[@]}"; do
  if reason=$(unusable "$builder"); then
    reasons+=$'\n'"  $builder: $reason"
    continue
  fi

  echo "image.sh: building $image with $builder" >&2
  case $builder in
    docker) docker build --tag "$image" "$@" . ;;
    podman) podman build --tag "$image" "$@" . ;;
    buildah) buildah build --layers --tag "$image" "$@" . ;;
  esac
  echo "image.sh: built $image" >&2
  [ "$builder" = buildah ] || echo "To test the image, run: $builder run --rm $image --help" >&2
  exit 0
done

fail "cannot find a working image builder:$reasons"$'\n'"Install one of these builders, or start the Docker daemon."
