# Settings that the release does not support are omitted and reported in notes.
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: main, namespace: monitoring}
spec:
  version: v2.42.0
  scrapeConfigSelector: {}
  nameValidationScheme: UTF8
  externalLabels: {cluster: "${CLUSTER}", price: "$5", saved: "$$5"}
  tsdb: {outOfOrderTimeWindow: 10m}
---
apiVersion: monitoring.coreos.com/v1alpha1
kind: ScrapeConfig
metadata: {name: machines, namespace: monitoring}
spec:
  scrapeProtocols: [PrometheusText1.0.0, OpenMetricsText1.0.0]
  basicAuth:
    username: {name: credentials, key: username}
    password: {name: credentials, key: missing}
  staticConfigs:
  - {targets: ["10.0.0.1:9100"], labels: {rack: "07"}}
  dnsSDConfigs:
  - {names: [_metrics._tcp.example], type: NS, refreshInterval: 1m}
