{{- if (default dict $.Values.config.etcd).tls }}
# The permissions for etcd clusters with spec.tls, in addition to deploy/rbac.yaml. The operator watches only Secrets that have its label,
# and modifies only Secrets that it created. RBAC cannot express these limits, so this role can read every Secret.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Values.fullnameOverride }}-etcd-tls
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  # The operator stores each CA and certificate in a Secret, together with its key. It deletes a member's Secret when it removes the member.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch, get, create, patch, delete]
{{- end }}
