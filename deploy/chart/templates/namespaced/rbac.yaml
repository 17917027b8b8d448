{{- /* Written from deploy/namespaced/rbac.yaml by a test; see CONTRIBUTING.md. */}}
{{- if $.Values.config.namespaces }}
# In the operator's own namespace: the stop switch, a ConfigMap that is named as the Lease is, and what was accepted. The names have the operator's id.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $.Values.fullnameOverride }}-stop-switch
  namespace: {{ include "gitops-operator.leaseNamespace" $ }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: {{ include "gitops-operator.leases" $ }}
    verbs: [list, watch]

  # Which revision of each repository was accepted last.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ include "gitops-operator.lease" $ }}-revisions]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $.Values.fullnameOverride }}-stop-switch
  namespace: {{ include "gitops-operator.leaseNamespace" $ }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $.Values.fullnameOverride }}-stop-switch
subjects:
  - kind: ServiceAccount
    name: {{ $.Values.fullnameOverride }}
    namespace: {{ $.Release.Namespace }}
---
# The operator reads from its own pod which image it is: pods that bring backups to a store, or try a new version of etcd, run it too.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $.Values.fullnameOverride }}-own-pod
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $.Values.fullnameOverride }}-own-pod
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $.Values.fullnameOverride }}-own-pod
subjects:
  - kind: ServiceAccount
    name: {{ $.Values.fullnameOverride }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
