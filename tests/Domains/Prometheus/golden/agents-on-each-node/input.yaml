# Each agent discovers only the pods on its own node, and targets are not sharded by address.
apiVersion: monitoring.coreos.com/v1alpha1
kind: PrometheusAgent
metadata: {name: edge, namespace: monitoring}
spec:
  version: v3.5.3
  mode: DaemonSet
  serviceAccountName: prometheus
  podMonitorSelector: {}
  remoteWrite:
  - url: https://store.example/api/v1/write
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: workers, namespace: monitoring}
spec:
  selector: {matchLabels: {tier: worker}}
  podMetricsEndpoints:
  - port: metrics
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: selected-by-the-server, namespace: monitoring}
spec:
  selectorMechanism: RoleSelector
  selector: {matchLabels: {tier: worker}}
  podMetricsEndpoints:
  - port: metrics
