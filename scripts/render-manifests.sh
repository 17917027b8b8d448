#!/usr/bin/env bash
# Generates the plain manifests in deploy/ from the Helm chart, which is their only source.
# Usage: render-manifests.sh [FOLDER]   (default: deploy)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

folder=${1:-deploy}
chart=deploy/chart
namespace=gitops-operator-system
helm=${GITOPS_SANDBOX_BINARIES:-${PROJECT_CACHE:-.cache}/binaries}/tools/helm
[ -x "$helm" ] || helm=$(command -v helm) || {
  echo "render-manifests.sh: cannot find helm. Install it, or run make binaries" >&2
  exit 1
}

# Removes the fields that deploy/kustomization.yaml adds, and the annotation that Kustomize replaces with a hash in the ConfigMap's name.
# Kustomize users can change the operator ID, so their admission policy must accept the revisions ConfigMap of any ID.
adapt() {
  sed -E -z \
    -e 's/(^|\n)---\n# Source: [^\n]*\n/\1---\n/g' -e 's/^---\n//' -e 's/\n+---\n/\n---\n/g' -e 's/\n+$/\n/' \
    -e "s/\n  namespace: $namespace\n/\n/g" \
    -e 's#\n +labels:\n +app.kubernetes.io/name: gitops-operator\n +app.kubernetes.io/part-of: gitops-operator\n#\n#g' \
    -e 's#\n +\#[^\n]*\n +checksum/config: [^\n]*##' \
    -e 's/(\n +image: gitops-operator):[^\n]*/\1/' \
    -e "s/ == 'gitops-operator-default-revisions'/.matches('^gitops-operator-.+-revisions\$')/"
}

# render SETTINGS TEMPLATE...: the manifests must work on every supported Kubernetes version, so they are rendered for the oldest one.
render() {
  local template text
  for template in "${@:2}"; do
    text=$("$helm" template gitops-operator "$chart" --namespace "$namespace" --kube-version 1.21.0 ${1:+--set "$1"} \
      --show-only "templates/$template" | adapt)
    mkdir -p "$(dirname "$folder/$template")"
    printf '# Generated from chart/templates/%s by "make manifests".\n%s\n' "$template" "$text" >"$folder/$template"
  done
}

servers=config.prometheus.enabled=true,config.alertmanager.enabled=true,config.valkey.enabled=true
render "" {definitions,service-account,rbac,deployment,service,network-policy,disruption-budget,etcd-tls/rbac}.yaml
render "$servers" {prometheus,valkey}/{definitions,rbac,network-policy}.yaml alertmanager/{rbac,network-policy}.yaml
render config.prometheus.kubeletService=kube-system/kubelet prometheus/kubelet.yaml
render admissionPolicy.enabled=true admission/policy.yaml
render monitoring.enabled=true monitoring/{pod-monitor,operator-rules,etcd-rules,valkey-rules}.yaml
render "$servers,config.namespaces={$namespace}" namespaced/{rbac,access,access-etcd-tls,access-prometheus,access-alertmanager,access-valkey}.yaml

cp "$chart/files/dashboard.json" "$folder/monitoring/"
sed -e '1,/^config:$/d' -e 's/^  //' "$chart/values.yaml" >"$folder/config.yaml"
