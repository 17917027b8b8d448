# Posts the alert preview as a single note. Include this file in .gitlab-ci.yml, and set the variables that
# docs/monitoring/preview-in-ci.md describes.
alert-preview:
  stage: test
  needs: []
  image: $PREVIEW_IMAGE
  # Concurrent jobs could each create a note.
  resource_group: alert-preview-$CI_MERGE_REQUEST_IID
  interruptible: true
  # Do not filter by path. The job must also update its note after a push that reverts the rule changes.
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    GIT_DEPTH: "0"
  script: ci-preview.sh gitlab
