apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: orders}
spec:
  size: 3
  version: 3.5.30
  storage: {size: 8Gi}
  tls: {}
  options: {autoCompaction: {mode: periodic, retention: 1h}}
  resources: {requests: {memory: 1Gi}}
  backup:
    schedule: "0 3 * * *"
    s3: {bucket: Company_Etcd, endpoint: s3.example.com/bucket}
    retain: {daily: 7, weekly: 1000, yearly: 1}
  maintenance: {schedule: "0 4 30 2 *"}
  restore: {file: ../../etc/passwd, claim: payments-snapshots, s3: {bucket: company-etcd}}
---
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: copy}
spec:
  size: 3
  version: 3.5.30
  storage: {ephemeral: true}
  tls: {}
  options: {autoCompaction: {mode: periodic, retention: 1h}}
  resources: {requests: {memory: 1Gi}}
  hibernate: true
  restore: {endpoint: "old:2379", file: snapshot-1.db}
---
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: open-copy}
spec: {size: 3, version: 3.5.30, storage: {size: 8Gi}, restore: {endpoint: "http://old:2379", rootPassword: {secret: old}}}
