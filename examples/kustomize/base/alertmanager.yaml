apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata:
  name: main
spec:
  version: v0.33.1
  replicas: 3
  alertmanagerConfigSelector: {}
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
            storage: 1Gi
