# Builds a release for a tag such as v1.2.3. The workflow pushes signed images of the operator and of the GitLab preview job, for amd64 and
# arm64. It also creates a draft release with the output of `make release`, which a maintainer reviews and publishes.
# Each action is pinned to the commit of the version in its comment.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions: {}

jobs:
  test:
    uses: ./.github/workflows/test.yaml
    permissions:
      contents: read

  nightly:
    uses: ./.github/workflows/nightly.yaml
    secrets:
      QUICK_START_TOKEN: ${{ secrets.QUICK_START_TOKEN }}
    permissions:
      contents: read

  # Resolves the image digests and the Ubuntu archive snapshot once, so that both architectures use the same inputs. The image's
  # provenance records these values.
  pins:
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    outputs:
      image: ${{ steps.pins.outputs.image }}
      version: ${{ steps.pins.outputs.version }}
      sdk: ${{ steps.pins.outputs.sdk }}
      base: ${{ steps.pins.outputs.base }}
      snapshot: ${{ steps.pins.outputs.snapshot }}
      tools: ${{ steps.pins.outputs.tools }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: pins
        run: |
          set -euo pipefail
          shopt -s inherit_errexit
          version=$(sed -n 's/.*<Version>\(.*\)<.*/\1/p' Directory.Build.props)
          [ "v$version" = "$GITHUB_REF_NAME" ] || { echo "::error::Directory.Build.props has version $version, and the tag is $GITHUB_REF_NAME"; exit 1; }
          pinned() {
            local digest
            digest=$(docker buildx imagetools inspect "$1" --format '{{json .Manifest}}' | jq -er .digest)
            echo "$1@$digest"
          }
          sdk=$(pinned "$(sed -n 's/^ARG SDK=//p' Dockerfile)")
          base=$(pinned "$(sed -n 's/^ARG BASE=//p' Dockerfile)")
          tools=
          for image in $(scripts/pin-tools.sh --list); do
            pin=$(pinned "$image")
            tools="$tools $pin"
          done
          {
            echo "image=ghcr.io/${GITHUB_REPOSITORY,,}"
            echo "version=$version"
            echo "sdk=$sdk"
            echo "base=$base"
            echo "snapshot=$(date --utc +%Y%m%dT000000Z)"
            echo "tools=$tools"
          } >>"$GITHUB_OUTPUT"

  # Builds each image on a native runner to avoid emulation.
  image:
    needs: [test, nightly, pins]
    strategy:
      matrix:
        include:
          - { architecture: amd64, machine: ubuntu-24.04 }
          - { architecture: arm64, machine: ubuntu-24.04-arm }
    runs-on: ${{ matrix.machine }}
    permissions:
      contents: read
      packages: write
    outputs:
      amd64: ${{ steps.digest.outputs.amd64 }}
      arm64: ${{ steps.digest.outputs.arm64 }}
      preview-amd64: ${{ steps.preview.outputs.amd64 }}
      preview-arm64: ${{ steps.preview.outputs.arm64 }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: docker/setup-buildx-action@37fe631027851001ddb9b187196cc803df7f5f0e # v4.3.0
      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - id: build
        uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
        with:
          context: .
          platforms: linux/${{ matrix.architecture }}
          build-args: |
            SDK=${{ needs.pins.outputs.sdk }}
            BASE=${{ needs.pins.outputs.base }}
            UBUNTU_SNAPSHOT=${{ needs.pins.outputs.snapshot }}
          provenance: mode=max
          sbom: true
          outputs: type=image,name=${{ needs.pins.outputs.image }},push-by-digest=true,name-canonical=true,push=true
      - name: Start the image
        env:
          IMAGE: ${{ needs.pins.outputs.image }}@${{ steps.build.outputs.digest }}
        run: scripts/image-check.sh "$IMAGE"
      - id: digest
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
          DIGEST: ${{ steps.build.outputs.digest }}
        run: echo "$ARCHITECTURE=$DIGEST" >>"$GITHUB_OUTPUT"
      - id: preview
        name: Build and start the image of the GitLab preview job
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
          IMAGE: ${{ needs.pins.outputs.image }}
          DIGEST: ${{ steps.build.outputs.digest }}
          PINS: ${{ needs.pins.outputs.tools }}
        run: |
          set -euo pipefail
          contexts=()
          for pin in $PINS; do contexts+=(--build-context "${pin%@*}=docker-image://$pin"); done
          docker buildx build --file examples/ci/preview.Dockerfile --build-arg "OPERATOR=$IMAGE@$DIGEST" "${contexts[@]}" \
            --provenance mode=max --sbom true --metadata-file "$RUNNER_TEMP/preview.json" \
            --output "type=image,name=$IMAGE-preview,push-by-digest=true,name-canonical=true,push=true" .
          preview=$(jq -er '."containerimage.digest"' "$RUNNER_TEMP/preview.json")
          docker run --rm "$IMAGE-preview@$preview" \
            bash -ec 'gitops-operator preview --help; promtool --version; amtool --version; kustomize version; helm version; type ci-preview.sh'
          echo "$ARCHITECTURE=$preview" >>"$GITHUB_OUTPUT"

  command-line:
    uses: ./.github/workflows/command-line.yaml
    permissions:
      contents: read

  draft:
    needs: [pins, image, command-line]
    runs-on: ubuntu-24.04
    permissions:
      contents: write # Creates the draft release.
      packages: write # Tags the image with its version.
      id-token: write # Obtains a short-lived signing certificate for this workflow.
      attestations: write
    env:
      IMAGE: ${{ needs.pins.outputs.image }}
      VERSION: ${{ needs.pins.outputs.version }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Reject a version that was already released
        run: |
          released=$(scripts/released-digest.sh "$IMAGE:$VERSION")
          [ -z "$released" ] || { echo "::error::$IMAGE:$VERSION already exists. Use a new version."; exit 1; }
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: command-line
          path: out/command-line
      - id: index
        name: Create the multi-architecture image
        env:
          AMD64: ${{ needs.image.outputs.amd64 }}
          ARM64: ${{ needs.image.outputs.arm64 }}
        run: |
          set -euo pipefail
          built="$IMAGE:build-$GITHUB_RUN_ID"
          docker buildx imagetools create --tag "$built" "$IMAGE@$AMD64" "$IMAGE@$ARM64"
          digest=$(docker buildx imagetools inspect "$built" --format '{{json .Manifest}}' | jq -er .digest)
          echo "digest=$digest" >>"$GITHUB_OUTPUT"
      - name: Sign the image
        env:
          DIGEST: ${{ steps.index.outputs.digest }}
        run: cosign sign --yes --recursive "$IMAGE@$DIGEST"
      - name: Attest the image
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.index.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      - name: Build and sign the release files
        env:
          DIGEST: ${{ steps.index.outputs.digest }}
          PINS: ${{ needs.pins.outputs.tools }}
          CLI: out/command-line
        run: |
          set -euo pipefail
          IMAGE="$IMAGE@$DIGEST" make release VERSION="$VERSION"
          cosign sign-blob --yes --bundle out/release/SHA256SUMS.sigstore.json out/release/SHA256SUMS
      - name: Attest the release files
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-checksums: out/release/SHA256SUMS
      - name: Create the draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$VERSION" --notes "See CHANGELOG.md." out/release/*
      - name: Sign and tag the image of the GitLab preview job
        env:
          AMD64: ${{ needs.image.outputs.preview-amd64 }}
          ARM64: ${{ needs.image.outputs.preview-arm64 }}
        run: |
          set -euo pipefail
          built="$IMAGE-preview:build-$GITHUB_RUN_ID"
          docker buildx imagetools create --tag "$built" "$IMAGE-preview@$AMD64" "$IMAGE-preview@$ARM64"
          digest=$(docker buildx imagetools inspect "$built" --format '{{json .Manifest}}' | jq -er .digest)
          cosign sign --yes --recursive "$IMAGE-preview@$digest"
          docker buildx imagetools create --tag "$IMAGE-preview:$VERSION" "$IMAGE-preview@$digest"
      # This step runs last, so that a version tag never refers to an unsigned image. An existing version tag is never overwritten.
      - name: Tag the image with the version
        env:
          DIGEST: ${{ steps.index.outputs.digest }}
        run: |
          set -euo pipefail
          released=$(scripts/released-digest.sh "$IMAGE:$VERSION")
          if [ -n "$released" ]; then
            [ "$released" = "$DIGEST" ] || { echo "::error::$IMAGE:$VERSION already refers to $released. Use a new version."; exit 1; }
          else
            docker buildx imagetools create --tag "$IMAGE:$VERSION" "$IMAGE@$DIGEST"
          fi
