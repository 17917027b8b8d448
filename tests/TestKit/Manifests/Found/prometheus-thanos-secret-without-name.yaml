# The Secret reference without a name passed validation, and Kubernetes rejected the StatefulSet.
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: m}
spec:
  thanos: {tracingConfig: {key: o}}
