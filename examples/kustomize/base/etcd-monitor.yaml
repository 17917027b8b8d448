apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: orders
spec:
  selector:
    matchLabels:
      gitops-operator.dev/cluster: orders
  podMetricsEndpoints:
    - port: metrics
