apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata:
  name: main
spec:
  version: v3.13.5
  replicas: 2
  retention: 15d
  serviceAccountName: prometheus
  podMonitorSelector: {}
  ruleSelector: {}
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
