# The empty search domain passed validation, and Kubernetes rejected the StatefulSet.
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata: {name: main}
spec:
  dnsConfig: {searches: ['']}
