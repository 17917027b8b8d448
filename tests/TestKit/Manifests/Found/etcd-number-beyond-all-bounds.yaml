# The reader threw, and nothing of the whole repository was read.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: orders
spec:
  size: 3
  version: 3.5.33
  storage:
    size: 8Gi
  backup:
    schedule: 0 3 * * *
    keep: 9223372036854775807
