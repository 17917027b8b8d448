# The image for the GitLab preview job. The operator's image has no shell, promtool or amtool. See docs/monitoring/preview-in-ci.md.
ARG OPERATOR=gitops-operator:0.1.0
FROM $OPERATOR AS operator

FROM docker.io/library/ubuntu:24.04
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates curl git perl tzdata \
 && rm -rf /var/lib/apt/lists/*
COPY --from=quay.io/prometheus/prometheus:v3.16.0 /bin/promtool /usr/local/bin/
COPY --from=quay.io/prometheus/alertmanager:v0.33.1 /bin/amtool /usr/local/bin/
COPY --from=operator /usr/bin/kustomize /usr/bin/helm /usr/local/bin/
COPY --from=operator /app /app
COPY scripts/ci-preview.sh /usr/local/bin/
ENV PATH=/app:$PATH
