{{- if and $.Values.config.namespaces ((default dict $.Values.config.valkey).enabled) }}
{{- range $namespace := $.Values.config.namespaces }}
---
# Grants the permissions in deploy/valkey/rbac.yaml in one namespace.
#   kubectl -n NAMESPACE apply -f access-valkey.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $.Values.fullnameOverride }}-valkey
  namespace: {{ $namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $.Values.fullnameOverride }}-valkey
subjects:
  - kind: ServiceAccount
    name: {{ $.Values.fullnameOverride }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
