# Copy this file to .github/workflows/alert-preview.yaml. See docs/monitoring/preview-in-ci.md.
name: alert-preview
# Do not filter by path. The job must also update its comment after a push that reverts the rule changes.
on:
  pull_request:
  # A push only caches the programs, so that a new pull request does not build them again.
  push:
    branches: [main]
permissions:
  contents: read
  pull-requests: write
concurrency:
  group: alert-preview-${{ github.event.pull_request.number }}
  cancel-in-progress: true
jobs:
  preview:
    runs-on: ubuntu-latest
    steps:
      # Replace OWNER and COMMIT to refer to your copy of this project.
      - uses: OWNER/gitops-operator@COMMIT
        with:
          path: rules
          prometheus-url: https://prometheus.example.com
          prometheus-token: ${{ secrets.PROMETHEUS_TOKEN }}
          alertmanager-url: https://alertmanager.example.com
