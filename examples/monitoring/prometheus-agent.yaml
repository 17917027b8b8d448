# Runs an agent on each node, which scrapes the node's pods and forwards the samples with remote write. The agent's service account needs
# permission to discover pods. examples/prometheus/access.yaml grants this permission for the monitoring namespace.
apiVersion: monitoring.coreos.com/v1alpha1
kind: PrometheusAgent
metadata:
  name: nodes
  namespace: monitoring
spec:
  version: v3.13.5
  mode: DaemonSet
  serviceAccountName: prometheus
  podMonitorSelector: {}
  # Meets the restricted Pod Security Standard. On OpenShift, remove runAsUser, runAsGroup and fsGroup.
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    runAsGroup: 65534
    fsGroup: 65534
    seccompProfile: {type: RuntimeDefault}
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
