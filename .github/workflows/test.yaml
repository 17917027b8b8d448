# Runs `make check` and `make test` on pull requests, on main and before a release.
# Each action is pinned to the commit of the version in its comment.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions: {}
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
env:
  TEST_REQUIRE_TOOLS: "1"

jobs:
  test:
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
      - run: make check
      # Releases restore packages in locked mode. To update the lock files, run dotnet restore --force-evaluate.
      - run: git diff --exit-code -- '*packages.lock.json'
      - run: make test-verdicts
      - run: make test
      - if: failure() || cancelled()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: test-results
          path: out/test-results/
      - if: failure() || cancelled()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: cluster-logs
          path: |
            /tmp/*/environment/*.log
            /tmp/*/environment/recording.jsonl
            /tmp/*/environment/sandbox/logs/
          if-no-files-found: ignore
          overwrite: true
