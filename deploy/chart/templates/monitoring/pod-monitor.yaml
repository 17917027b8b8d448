{{- if $.Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $.Values.fullnameOverride }}
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
    {{- with $.Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: gitops-operator
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      interval: 30s
{{- range include "gitops-operator.domains" $ | fromJsonArray }}
{{- if .isDatabase }}
---
# Scrapes the members of all {{ .title }} clusters. A member without a port named "metrics" is not a target.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $.Values.fullnameOverride }}-{{ .name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    health.gitops-operator.dev/targets: optional
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
    {{- with $.Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .name }}
    matchExpressions:
      - {key: gitops-operator.dev/member, operator: Exists}
  podMetricsEndpoints:
    # Uses the metrics port, because a client port requires a certificate if the cluster has TLS enabled.
    - port: metrics
      path: /metrics
      interval: 30s
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_gitops_operator_dev_cluster]
          targetLabel: cluster
        # The alerts select this label, because other servers have the same metrics, such as the etcd of the control plane.
        - targetLabel: managed_by
          replacement: gitops-operator
{{- end }}
{{- end }}
{{- end }}
