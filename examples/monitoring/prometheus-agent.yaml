# Runs an agent on each node, which scrapes the node's pods and forwards the samples with remote write. The agent's service account needs
# permission to discover pods. examples/prometheus/access.yaml grants this permission for the monitoring namespace.
apiVersion: monitoring.coreos.com/v1alpha1
kind: PrometheusAgent
metadata:
  name: nodes
  namespace: monitoring
spec:
  mode: DaemonSet
  serviceAccountName: prometheus
  podMonitorSelector: {}
  remoteWrite:
    # The target is a Prometheus in the same namespace that sets enableRemoteWriteReceiver: true.
    - url: http://prometheus-operated.monitoring.svc:9090/api/v1/write
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: agents
  namespace: monitoring
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: prometheus-agent
  podMetricsEndpoints:
    - port: web
