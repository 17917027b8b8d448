# Generated from chart/templates/namespaced/access-valkey.yaml by "make manifests".
# Grants the permissions in deploy/valkey/rbac.yaml in one namespace.
#   kubectl -n NAMESPACE apply -f access-valkey.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: gitops-operator-valkey
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: gitops-operator-valkey
subjects:
  - kind: ServiceAccount
    name: gitops-operator
    namespace: gitops-operator-system
