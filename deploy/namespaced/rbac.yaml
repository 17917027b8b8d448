# In the operator's own namespace: the stop switch, a ConfigMap that is named as the Lease is, and what was accepted. The names have the operator's id.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: gitops-operator-stop-switch
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [gitops-operator-default]
    verbs: [list, watch]

  # Which revision of each repository was accepted last.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [gitops-operator-default-revisions]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: gitops-operator-stop-switch
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: gitops-operator-stop-switch
subjects:
  - kind: ServiceAccount
    name: gitops-operator
    namespace: gitops-operator-system
---
# The operator reads from its own pod which image it is: pods that bring backups to a store, or try a new version of etcd, run it too.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: gitops-operator-own-pod
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: gitops-operator-own-pod
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: gitops-operator-own-pod
subjects:
  - kind: ServiceAccount
    name: gitops-operator
    namespace: gitops-operator-system
