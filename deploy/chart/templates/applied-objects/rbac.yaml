{{- with include "gitops-operator.appliedKinds" $ | fromJsonArray }}
{{- $definitions := dict }}
{{- range include "gitops-operator.kinds" $ | fromJsonArray }}{{ $_ := set $definitions .name (printf "%s.%s" .resource .domain.group) }}{{ end }}
# The permissions for applied objects, in addition to deploy/rbac.yaml. CRDs are cluster-scoped, so a namespace-scoped operator needs this
# ClusterRoleBinding too.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Values.fullnameOverride }}-applied-objects
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  # Deleting a CRD deletes its objects, but must not stop their clusters. When an object disappears, the operator therefore reads the CRD.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames:
      {{- range . }}
      - {{ get $definitions . | required (printf "config.appliedObjects.kinds contains the unknown kind %q. Use %s" . (keys $definitions | sortAlpha | join ", ")) }}
      {{- end }}
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $.Values.fullnameOverride }}-applied-objects
  labels:
    app.kubernetes.io/component: applied-objects
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $.Values.fullnameOverride }}-applied-objects
subjects:
  - kind: ServiceAccount
    name: {{ $.Values.fullnameOverride }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
