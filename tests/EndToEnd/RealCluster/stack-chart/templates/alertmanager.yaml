apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata:
  name: main
  namespace: {{ .Release.Namespace }}
  annotations: {{ toJson .Values.alertmanager.annotations }}
  labels: { {{- include "labels" . -}} }
spec:
  version: {{ .Values.alertmanager.alertmanagerSpec.version }}
  paused: {{ .Values.alertmanager.alertmanagerSpec.paused }}
  replicas: {{ .Values.replicas }}
  portName: http-web
  retention: 120h
  securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 2000, fsGroup: 2000}
  alertmanagerConfigSelector: {}
  alertmanagerConfigNamespaceSelector: {}
---
apiVersion: v1
kind: Secret
metadata:
  name: alertmanager-main
  labels: { {{- include "labels" . -}} }
data:
  alertmanager.yaml: {{ .Values.alertmanager.configuration | b64enc | quote }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-alertmanager
  labels: { {{- include "labels" . -}} }
spec:
  selector: {app.kubernetes.io/name: alertmanager, alertmanager: main}
  ports: [{name: http-web, port: 9093, targetPort: 9093}]
