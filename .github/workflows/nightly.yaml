# Runs each shard of `make test-long` as a separate job. Each action is pinned to the commit of the version in its comment.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions: {}
env:
  TEST_REQUIRE_TOOLS: "1"

jobs:
  list:
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        run: |
          set -euo pipefail
          shards=$(scripts/test-shards.sh long --list | jq -cRn '[inputs | split(" ") | {area: .[0], shard: .[1]}]')
          echo "shards=$shards" >>"$GITHUB_OUTPUT"

  shard:
    name: ${{ matrix.area }} ${{ matrix.shard }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list.outputs.shards) }}
    timeout-minutes: 45
    runs-on: ubuntu-24.04
    # The tests unpack Debian packages, and the sandbox creates namespaces, mounts and network devices.
    container:
      image: buildpack-deps:bookworm-scm
      options: --privileged --init
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: .ci/prepare-debian
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - run: make test-long
        env:
          AREA: ${{ matrix.area }}
          SHARD: ${{ matrix.shard }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: ${{ matrix.area }}-${{ matrix.shard }}
          path: out/test-results/long/
          overwrite: true
      - if: failure() || cancelled()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: cluster-logs-${{ matrix.area }}-${{ matrix.shard }}
          path: |
            /tmp/*/environment/*.log
            /tmp/*/environment/recording.jsonl
            /tmp/*/environment/sandbox/logs/
          if-no-files-found: ignore
          overwrite: true

  unused-permissions:
    needs: shard
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: EndToEnd-*
          path: out/shards
      - run: scripts/unused-permissions.sh out/shards/*/*.permissions
