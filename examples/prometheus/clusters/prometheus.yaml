# Both replicas scrape all targets, so monitoring continues while one replica restarts. Each replica stores its data on its own volume.
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata:
  name: main
  namespace: monitoring
spec:
  version: v3.13.5
  replicas: 2
  retention: 15d
  # 80% of the volume, so that it cannot fill up.
  retentionSize: 40GB
  serviceAccountName: prometheus
  serviceMonitorSelector: {}
  ruleSelector: {}
  # Send alerts to all Alertmanagers in this namespace. To create them, see examples/monitoring/alertmanager.yaml.
  alerting:
    alertmanagers:
      - name: alertmanager-operated
        port: web
  # Meets the restricted Pod Security Standard. On OpenShift, remove runAsUser, runAsGroup and fsGroup.
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    runAsGroup: 65534
    fsGroup: 65534
    seccompProfile: {type: RuntimeDefault}
  storage:
    volumeClaimTemplate:
      spec:
        resources:
          requests:
            storage: 50Gi
---
# Prometheus scrapes itself through the Service that the operator creates for all Prometheus servers in the namespace.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: prometheus
  namespace: monitoring
spec:
  selector:
    matchLabels:
      operated-prometheus: "true"
  endpoints:
    - port: web
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: targets
  namespace: monitoring
spec:
  groups:
    - name: targets
      rules:
        - alert: TargetDown
          expr: up == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.job }} cannot be scraped at {{ $labels.instance }}"
