apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: orders
spec:
  size: 3
  version: 3.6.17
  storage:
    size: 8Gi
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
  tls: {}
  options:
    autoCompaction:
      mode: periodic
      retention: 1h
