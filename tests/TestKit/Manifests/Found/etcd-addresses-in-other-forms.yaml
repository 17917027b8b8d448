# A certificate was issued in each pass, since it never had the names that the document has.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: orders}
spec:
  size: 3
  version: 3.5.33
  storage: {size: 8Gi}
  tls:
    subjectAltNames: ["2001:DB8:0:0::7", "::FFFF:192.0.2.7", ETCD.example.com, etcd.example.com]
