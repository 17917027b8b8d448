apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: orders
spec:
  size: 3
  version: 3.5.16
  storage: {size: 1Gi}
  podAnnotations:
    example.com/site: ${SITE}
