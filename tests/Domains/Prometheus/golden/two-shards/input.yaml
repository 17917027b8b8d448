# Each target is scraped by one of two shards. The namespace label is enforced on all targets.
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: main, namespace: monitoring}
spec:
  version: v2.53.3
  shards: 2
  enforcedNamespaceLabel: tenant
  podMonitorSelector: {}
  probeSelector: {}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: workers, namespace: monitoring}
spec:
  selector:
    matchExpressions: [{key: tier, operator: In, values: [worker, batch]}]
  podTargetLabels: [tier]
  podMetricsEndpoints:
  - port: metrics
    relabelings:
    - {targetLabel: shard, replacement: $(SHARD)}
---
apiVersion: monitoring.coreos.com/v1
kind: Probe
metadata: {name: shop, namespace: monitoring}
spec:
  prober: {url: "prober:9115"}
  module: http_2xx
  targets:
    staticConfig:
      static: ["https://shop.example"]
