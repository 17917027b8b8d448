{{- if (default dict $.Values.config.prometheus).enabled }}
# The permissions for managing Prometheus, in addition to deploy/rbac.yaml. The operator watches only Secrets that have its label. It reads
# other Secrets only if a manifest refers to them. RBAC cannot express these limits, so this role can read every Secret.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Values.fullnameOverride }}-prometheus
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  # The operator reads the monitors' credentials and certificates from Secrets. It stores each shard's current and last known good
  # configuration in Secrets, because they can contain passwords. It deletes these Secrets when a tombstone deletes the server.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch, get, create, patch, delete]
  # For a PrometheusAgent in DaemonSet mode. deploy/rbac.yaml covers the StatefulSet mode.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list, watch, get, create, patch, delete]
  # The operator reads namespace labels to evaluate namespace selectors.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  # If prometheus.objectsFromCluster is true, the operator also selects resources from the cluster, such as resources that Helm charts
  # install.
  - apiGroups: [monitoring.coreos.com]
    resources: [servicemonitors, podmonitors, probes, prometheusrules, scrapeconfigs]
    verbs: [list, watch]
  # The operator reports in each resource's status which Prometheus selected or rejected it. Without this rule, the status is not updated.
  - apiGroups: [monitoring.coreos.com]
    resources: [servicemonitors/status, podmonitors/status, probes/status, prometheusrules/status, scrapeconfigs/status]
    verbs: [patch]
  # Before it adopts an existing Prometheus or agent, the operator checks whether prometheus-operator still manages it.
  # It also reads the spec of a server that follows a chart.
  - apiGroups: [monitoring.coreos.com]
    resources: [prometheuses, prometheusagents]
    verbs: [get]
  {{- range $kind, $resource := dict "Prometheus" "prometheuses" "PrometheusAgent" "prometheusagents" }}
  {{- if has $kind (include "gitops-operator.appliedKinds" $ | fromJsonArray) }}
  # appliedObjects.kinds lists {{ $kind }}.
  - apiGroups: [monitoring.coreos.com]
    resources: [{{ $resource }}]
    verbs: [list, watch]
  {{- end }}
  {{- end }}
  # The operator reports the state of the pods in these objects. Without this rule, the status is not updated.
  - apiGroups: [monitoring.coreos.com]
    resources: [prometheuses/status, prometheusagents/status]
    verbs: [patch]
  # The operator maintains a custom resource that shows the status of each Prometheus (see definitions.yaml). It deletes the resource when
  # the Prometheus no longer exists.
  - apiGroups: [gitops-operator.dev]
    resources: [managedprometheuses]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [gitops-operator.dev]
    resources: [managedprometheuses/status]
    verbs: [patch]
{{- end }}
