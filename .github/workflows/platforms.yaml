# Runs the README's commands as an ordinary user outside Debian. The demo fails without the sandbox, so no job can pass by skipping it.
# The Ubuntu runner restricts user namespaces, also in its containers. Each action is pinned to the commit of the version in its comment.
name: platforms
on:
  pull_request:
    paths: [Makefile, "scripts/**", ".devcontainer/**", .github/workflows/platforms.yaml]
  schedule:
    - cron: "43 3 * * *"
  workflow_dispatch:
permissions: {}

jobs:
  ubuntu:
    timeout-minutes: 60
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install --yes bubblewrap
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: make demo
      - run: make test

  fedora:
    timeout-minutes: 60
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: |
          docker run --detach --name fedora --privileged --init --volume "$PWD:/checkout" --workdir /checkout fedora:43 sleep infinity
          docker exec fedora dnf install --assumeyes bubblewrap diffutils dotnet-sdk-11.0 gawk git iproute make util-linux xz
          docker exec fedora useradd --create-home --uid "$(id -u)" tester
      - run: docker exec --user tester fedora make demo
      - run: docker exec --user tester fedora make test

  dev-container:
    timeout-minutes: 60
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm install --global @devcontainers/cli@0.92.0
      - run: devcontainer up --workspace-folder .
      - run: devcontainer exec --workspace-folder . make demo
      - run: devcontainer exec --workspace-folder . make test
