# See docs/monitoring/preview-in-ci.md. Each action is pinned to the commit of the version in its comment.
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
  helm-locations:
    description: URLs from which Helm charts may be downloaded, separated by whitespace
  helm-password:
    description: Password or token for the first Helm location. Add --helm-username to the arguments
  fail-on-warnings:
    description: Fail the job if the preview has a warning
    default: "false"
  max-firings:
    description: Fail the job if a changed rule would have fired more often than this. By default, there is no limit
  arguments:
    description: Additional flags for preview, separated by whitespace
  validate-arguments:
    description: Additional flags for validate, separated by whitespace
runs:
  using: composite
  steps:
    # hashFiles() reads only the workspace, which does not contain this action.
    - id: programs
      shell: bash
      run: |
        key=$(bash "$GITHUB_ACTION_PATH/scripts/ci-install.sh" --key)
        echo "key=$key" >>"$GITHUB_OUTPUT"
        echo "folder=$RUNNER_TEMP/$key" >>"$GITHUB_OUTPUT"
    - id: cache
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ steps.programs.outputs.folder }}
        key: ${{ steps.programs.outputs.key }}
    - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
      with:
        dotnet-version: 11.0.x
      env:
        # The user of a self-hosted runner usually cannot write to the default folder.
        DOTNET_INSTALL_DIR: ${{ runner.tool_cache }}/dotnet
    - shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/ci-install.sh" "$PREVIEW_PROGRAMS"
      env:
        PREVIEW_PROGRAMS: ${{ steps.programs.outputs.folder }}
    # Saving the cache now keeps it even if the preview fails.
    - if: steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ steps.programs.outputs.folder }}
        key: ${{ steps.programs.outputs.key }}
    # A push only fills the cache of its branch, which all pull requests for that branch can read.
    # A merge queue has only pull requests that have already passed.
    - if: github.event_name != 'push' && github.event_name != 'merge_group'
      shell: bash
      run: PATH=$PREVIEW_PROGRAMS/cli:$PREVIEW_PROGRAMS/tools:$PATH bash "$GITHUB_ACTION_PATH/scripts/ci-preview.sh" github
      env:
        PREVIEW_PROGRAMS: ${{ steps.programs.outputs.folder }}
        PREVIEW_PATH: ${{ inputs.path }}
        PREVIEW_PROMETHEUS_URL: ${{ inputs.prometheus-url }}
        PREVIEW_PROMETHEUS_TOKEN: ${{ inputs.prometheus-token }}
        PREVIEW_PROMETHEUS_PASSWORD: ${{ inputs.prometheus-password }}
        PREVIEW_ALERTMANAGER_URL: ${{ inputs.alertmanager-url }}
        PREVIEW_ALERTMANAGER_TOKEN: ${{ inputs.alertmanager-token }}
        PREVIEW_ALERTMANAGER_PASSWORD: ${{ inputs.alertmanager-password }}
        PREVIEW_HELM_LOCATIONS: ${{ inputs.helm-locations }}
        PREVIEW_HELM_PASSWORD: ${{ inputs.helm-password }}
        PREVIEW_FAIL_ON_WARNINGS: ${{ inputs.fail-on-warnings }}
        PREVIEW_MAX_FIRINGS: ${{ inputs.max-firings }}
        PREVIEW_ARGUMENTS: ${{ inputs.arguments }}
        PREVIEW_VALIDATE_ARGUMENTS: ${{ inputs.validate-arguments }}
        PREVIEW_TOKEN: ${{ github.token }}
        PREVIEW_NUMBER: ${{ github.event.pull_request.number }}
        PREVIEW_TRUSTED: ${{ github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]' }}
