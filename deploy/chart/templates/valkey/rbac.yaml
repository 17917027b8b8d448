{{- if (default dict $.Values.config.valkey).enabled }}
# The permissions for managing Valkey, in addition to deploy/rbac.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Values.fullnameOverride }}-valkey
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  # The operator stores each cluster's passwords in a Secret, and reads the password of a server that it imports. It watches only Secrets
  # that have its label, and the metadata of an applied cluster's password Secret. It deletes a deleted cluster's connection Secret.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch, get, create, patch, delete]

  # The operator maintains a custom resource that shows the status of each Valkey (see definitions.yaml). It deletes the resource when the
  # cluster no longer exists.
  - apiGroups: [gitops-operator.dev]
    resources: [valkeys]
    verbs: [list, watch, create, patch, delete]
{{- end }}
