apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: orders}
spec:
  size: 3
  version: 3.5.33
  storage: {size: 8Gi}
  resources: {requests: {memory: 1Gi}}
  tls: {}
  backup:
    schedule: "0 3 * * *"
    s3: {bucket: company-etcd, endpoint: "http://store.example:9000"}
