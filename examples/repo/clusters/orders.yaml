# The etcd cluster that stores the locks and settings of the orders service.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: orders
  namespace: default
  labels:
    team: orders
spec:
  # The number of voting members, from 1 to 7. Prefer an odd number: three or four tolerate one failure, and five tolerate two.
  size: 3
  # The etcd release, as MAJOR.MINOR.PATCH.
  version: 3.6.17
  # Each member stores its data in a PVC of this size. To run without persistent data, set `ephemeral: true` instead.
  # The size also determines the database quota: a 1Gi volume allows 268Mi of data.
  storage:
    size: 1Gi
  # The resource requests and limits of each member. The memory limit should be at least twice the database quota plus 256Mi.
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      memory: 1Gi
  # Encrypt connections with certificates that the operator issues. Applications mount the Secret orders-client-tls.
  tls: {}
  # Discard old revisions after one hour. Without compaction, etcd keeps every revision until it reaches its storage quota.
  options:
    autoCompaction:
      mode: periodic
      retention: 1h
