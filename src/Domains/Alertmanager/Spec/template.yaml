# Three replicas that send the alerts of their namespace to a webhook.
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata:
  name: main
  namespace: monitoring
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
      spec: {resources: {requests: {storage: 1Gi}}}
---
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  name: on-call
  namespace: monitoring
spec:
  route:
    receiver: on-call
    groupBy: [alertname]
  receivers:
    - name: on-call
      webhookConfigs:
        # Create the Secret in this namespace: kubectl create secret generic on-call --from-literal=url=https://…
        - urlSecret: {name: on-call, key: url}
