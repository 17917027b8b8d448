# The record could not be read any more, and stayed so when the document was put right.
apiVersion: gitops-operator.dev/v1alpha1
kind: EtcdCluster
metadata: {name: stock}
spec:
  size: 3
  version: 3.5.33
  storage: {size: 8Gi}
  backup: {schedule: "@weekly", timeZone: America/New_York}
  maintenance: {schedule: "0	4	*	*	*", timeZone: Europe/Berlin}
