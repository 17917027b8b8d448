# Agents get no rules, alerting or server storage settings.
apiVersion: monitoring.coreos.com/v1alpha1
kind: PrometheusAgent
metadata:
  name: edge
  namespace: monitoring
spec:
  version: v3.14.0
  shards: 2
  serviceAccountName: prometheus
  serviceMonitorSelector: {}
  externalLabels: {site: north}
  tsdb: {outOfOrderTimeWindow: 10m}
  remoteWrite:
  - url: https://store.example/api/v1/write
    basicAuth:
      username: {name: credentials, key: username}
      password: {name: credentials, key: password}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: api
  namespace: monitoring
spec:
  selector: {matchLabels: {app: api}}
  endpoints:
  - port: web
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: up
  namespace: monitoring
spec:
  groups:
  - name: up
    rules:
    - {record: "job:up:sum", expr: "sum by (job) (up)"}
