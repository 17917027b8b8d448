# Three Alertmanager replicas and a route for the orders team. Create both namespaces first. See docs/monitoring/alertmanager.md.
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata:
  name: main
  namespace: monitoring
spec:
  version: v0.33.1
  replicas: 3
  # Select every AlertmanagerConfig in every namespace.
  alertmanagerConfigSelector: {}
  alertmanagerConfigNamespaceSelector: {}
  # Wait at least one minute between replica restarts. In 0.30 and later, this also delays a restarted replica's notifications.
  minReadySeconds: 60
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
---
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  name: orders
  namespace: orders
spec:
  # This route matches only alerts with the label namespace="orders".
  route:
    receiver: on-call
    groupBy: [alertname]
    repeatInterval: 4h
  receivers:
    - name: on-call
      webhookConfigs:
        # Create the Secret in this namespace: kubectl -n orders create secret generic on-call --from-literal=url=https://…
        - urlSecret: {name: on-call, key: url}
