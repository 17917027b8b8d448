{{- if (default dict $.Values.config.alertmanager).enabled }}
# The permissions for managing Alertmanager, in addition to deploy/rbac.yaml. The operator watches only Secrets that have its label. It
# reads other Secrets only if a manifest refers to them. RBAC cannot express these limits, so this role can read every Secret.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Values.fullnameOverride }}-alertmanager
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  # The operator reads the base configuration and the receivers' credentials from Secrets. It stores the current and the last known good
  # configuration in Secrets, because they can contain passwords. It deletes these Secrets when a tombstone deletes the server.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch, get, create, patch, delete]
  # The operator reads namespace labels to evaluate alertmanagerConfigNamespaceSelector.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  # If alertmanager.objectsFromCluster is true, the operator also selects resources from the cluster, such as resources that Helm charts
  # install. It does not modify them.
  - apiGroups: [monitoring.coreos.com]
    resources: [alertmanagerconfigs]
    verbs: [list, watch]
  # Before it adopts an existing Alertmanager, the operator checks whether prometheus-operator still manages it.
  # It also reads the spec of a server that follows a chart.
  - apiGroups: [monitoring.coreos.com]
    resources: [alertmanagers]
    verbs: [get]
  {{- if has "Alertmanager" (include "gitops-operator.appliedKinds" $ | fromJsonArray) }}
  # appliedObjects.kinds lists Alertmanager.
  - apiGroups: [monitoring.coreos.com]
    resources: [alertmanagers]
    verbs: [list, watch]
  {{- end }}
  # The operator reports the state of the pods in these objects. Without this rule, the status is not updated.
  - apiGroups: [monitoring.coreos.com]
    resources: [alertmanagers/status]
    verbs: [patch]
{{- end }}
