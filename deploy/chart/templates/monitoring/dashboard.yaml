{{- if $.Values.monitoring.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Values.fullnameOverride }}-dashboard
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
    # Grafana's sidecar loads dashboards from ConfigMaps that have this label.
    grafana_dashboard: "1"
data:
  gitops-operator.json: |
    {{- $.Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
