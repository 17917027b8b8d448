# No certificate can have the name, and each pass failed.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: orders}
spec:
  size: 3
  version: 3.5.33
  storage: {size: 8Gi}
  tls:
    subjectAltNames: [etcd-of-the-orders-service-behind-the-load-balancer-of-the-second-region.example.com]
