# The label key passed validation, and Kubernetes rejected the StatefulSet.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: orders}
spec:
  size: 3
  version: 3.5.33
  storage: {size: 8Gi}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: 'a,b', operator: In, values: [b]}]}]
