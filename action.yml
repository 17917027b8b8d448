# The CLI must be on the PATH, and the checkout needs its full history. See docs/monitoring/preview-in-ci.md.
name: Alert preview
description: Validate alerting rules, replay the changed rules on stored samples, and maintain one pull request comment.
inputs:
  path:
    description: Folder or file with the rules, relative to the root of the checkout
    default: .
  prometheus-url:
    description: URL of Prometheus, Thanos Query or Mimir, without credentials
    required: true
  prometheus-token:
    description: Bearer token for Prometheus
  prometheus-password:
    description: Password for Prometheus. Add --prometheus-username to the arguments
  alertmanager-url:
    description: URL of Alertmanager, without credentials
  alertmanager-token:
    description: Bearer token for Alertmanager
  alertmanager-password:
    description: Password for Alertmanager. Add --alertmanager-username to the arguments
  arguments:
    description: Additional flags for preview, separated by whitespace
  validate-arguments:
    description: Additional flags for validate, separated by whitespace
runs:
  using: composite
  steps:
    - shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/ci-preview.sh" github
      env:
        PREVIEW_PATH: ${{ inputs.path }}
        PREVIEW_PROMETHEUS_URL: ${{ inputs.prometheus-url }}
        PREVIEW_PROMETHEUS_TOKEN: ${{ inputs.prometheus-token }}
        PREVIEW_PROMETHEUS_PASSWORD: ${{ inputs.prometheus-password }}
        PREVIEW_ALERTMANAGER_URL: ${{ inputs.alertmanager-url }}
        PREVIEW_ALERTMANAGER_TOKEN: ${{ inputs.alertmanager-token }}
        PREVIEW_ALERTMANAGER_PASSWORD: ${{ inputs.alertmanager-password }}
        PREVIEW_ARGUMENTS: ${{ inputs.arguments }}
        PREVIEW_VALIDATE_ARGUMENTS: ${{ inputs.validate-arguments }}
        PREVIEW_TOKEN: ${{ github.token }}
        PREVIEW_NUMBER: ${{ github.event.pull_request.number }}
        PREVIEW_TRUSTED: ${{ github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]' }}
