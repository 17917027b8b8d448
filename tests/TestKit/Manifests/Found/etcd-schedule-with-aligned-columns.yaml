# The record never had the schedule that the document has, so the document was accepted in each pass and nothing else was done.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: orders}
spec:
  size: 3
  version: 3.5.33
  storage: {size: 8Gi}
  backup: {schedule: "0   3 * * *"}
  maintenance: {schedule: " 30 4 * * 0 "}
