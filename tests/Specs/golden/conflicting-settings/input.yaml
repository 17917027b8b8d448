apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: conflicting}
spec:
  additionalArgs:
  - {name: web.config.file, value: /etc/prometheus/secrets/login/web.yaml}
  - {name: web.listen-address, value: ":8080"}
  containers: [{name: prometheus, args: [--log.level=debug]}]
  ruleNamespaceSelector: {matchLabels: {team: orders}}
  retentionSize: 10GB
  storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 10Gi}}}}}
  securityContext: {fsGroup: 65534}
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: consistent}
spec:
  additionalArgs: [{name: web.listen-address, value: "[::]:9090"}]
  ruleNamespaceSelector: {matchLabels: {team: orders}}
  ruleSelector: {}
  probeNamespaceSelector: {}
  retentionSize: 8192MB
  storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 10Gi}}}}}
  securityContext: {fsGroup: 65534}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: orders}
spec:
  selector: {}
  namespaceSelector: {any: true, matchNames: [shop]}
