# Creates the namespace, the ServiceAccount and the target discovery permissions that Prometheus needs. Apply this file once:
#   kubectl apply -f access.yaml
# The operator does not create these objects, so that write access to the repository cannot be used to grant permissions.
apiVersion: v1
kind: Namespace
metadata:
  name: monitoring
  annotations:
    # If the policies in deploy/admission are installed, this annotation allows managed pods in this namespace to use the service account.
    gitops-operator.dev/service-accounts: prometheus
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: prometheus
  namespace: monitoring
---
# To discover targets in other namespaces, bind this ClusterRole in each namespace, or create a ClusterRoleBinding for all namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: prometheus-targets
rules:
  - apiGroups: [""]
    resources: [services, endpoints, pods]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: prometheus-targets
  namespace: monitoring
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: prometheus-targets
subjects:
  - kind: ServiceAccount
    name: prometheus
    namespace: monitoring
