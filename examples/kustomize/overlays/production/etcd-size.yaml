# Five members tolerate the loss of two.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: orders
spec:
  size: 5
