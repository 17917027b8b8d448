# The null key passed validation as the text "null", and Kubernetes rejected the empty toleration.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: orders}
spec:
  size: 3
  version: 3.5.33
  storage: {size: 8Gi}
  tolerations: [{key: null}]
