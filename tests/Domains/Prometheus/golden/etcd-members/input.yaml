# A Prometheus with alerting and remote write scrapes the members of an etcd cluster, using a client certificate.
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: main, namespace: monitoring}
spec:
  version: v3.5.3
  serviceAccountName: prometheus
  replicas: 2
  externalLabels: {region: north}
  serviceMonitorSelector: {}
  serviceMonitorNamespaceSelector: {}
  alerting:
    alertmanagers:
    - {name: alertmanager, namespace: monitoring, port: web}
  remoteWrite:
  - url: https://metrics.example/write
    basicAuth:
      username: {name: credentials, key: username}
      password: {name: credentials, key: password}
    queueConfig: {maxShards: 4}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: orders, namespace: shop}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {gitops-operator.dev/cluster: orders}
  endpoints:
  - port: client
    scheme: https
    interval: 15s
    tlsConfig:
      serverName: orders-client
      ca: {secret: {name: orders-tls, key: ca.crt}}
      cert: {secret: {name: orders-tls, key: tls.crt}}
      keySecret: {name: orders-tls, key: tls.key}
    metricRelabelings:
    - {sourceLabels: [__name__], regex: etcd_debugging_.*, action: drop}
