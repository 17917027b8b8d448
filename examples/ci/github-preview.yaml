# Copy this file to .github/workflows/alert-preview.yaml. See docs/monitoring/preview-in-ci.md.
name: alert-preview
# Do not filter by path. The job must also update its comment after a push that reverts the rule changes.
on: pull_request
permissions:
  contents: read
  pull-requests: write
concurrency:
  group: alert-preview-${{ github.event.pull_request.number }}
  cancel-in-progress: true
jobs:
  preview:
    runs-on: ubuntu-latest
    container: registry.example.com/tools/gitops-preview:0.1.0
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      # Replace OWNER and COMMIT to refer to your copy of this project.
      - uses: OWNER/gitops-operator@COMMIT
        with:
          path: rules
          prometheus-url: https://prometheus.example.com
          prometheus-token: ${{ secrets.PROMETHEUS_TOKEN }}
          alertmanager-url: https://alertmanager.example.com
