apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata:
  name: main
  namespace: {{ .Release.Namespace }}
  annotations: {{ toJson .Values.prometheus.annotations }}
  labels: { {{- include "labels" . -}} }
spec:
  version: {{ .Values.prometheus.prometheusSpec.version }}
  paused: {{ .Values.prometheus.prometheusSpec.paused }}
  replicas: {{ .Values.replicas }}
  portName: http-web
  retention: {{ .Values.prometheus.prometheusSpec.retention }}
  scrapeInterval: 30s
  serviceAccountName: prometheus
  securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 2000, fsGroup: 2000}
  alerting:
    alertmanagers:
      - {namespace: {{ .Release.Namespace }}, name: {{ .Release.Name }}-alertmanager, port: http-web, pathPrefix: /, apiVersion: v2}
  serviceMonitorNamespaceSelector: {}
  serviceMonitorSelector:
    matchLabels: {release: {{ .Release.Name }} }
  ruleNamespaceSelector: {}
  ruleSelector:
    matchLabels: {release: {{ .Release.Name }} }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-prometheus
  labels: { {{- include "labels" . }}, app: prometheus}
spec:
  selector: {app.kubernetes.io/name: prometheus, operator.prometheus.io/name: main}
  ports: [{name: http-web, port: 9090, targetPort: 9090}]
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}-prometheus
  labels: { {{- include "labels" . -}} }
spec:
  selector: {matchLabels: {app: prometheus} }
  endpoints: [{port: http-web}]
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}-general.rules
  labels: { {{- include "labels" . -}} }
spec:
  groups:
    - name: general.rules
      rules: [{alert: Watchdog, expr: vector(1)}]
