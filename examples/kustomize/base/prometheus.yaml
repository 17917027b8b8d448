apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata:
  name: main
spec:
  replicas: 2
  retention: 15d
  serviceAccountName: prometheus
  podMonitorSelector: {}
  ruleSelector: {}
  alerting:
    alertmanagers:
      - name: alertmanager-operated
        port: web
  storage:
    volumeClaimTemplate:
      spec:
        resources:
          requests:
            storage: 50Gi
