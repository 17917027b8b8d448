# Runs `make test` on pull requests and on main. Each action is pinned to the commit of the version in its comment.
name: test
on:
  pull_request:
  push:
    branches: [main]
permissions: {}
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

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
      # Only `make check` detects a test that starts a process but has no tier.
      - run: make check
      - run: make test
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: test-results
          path: out/test-results/
