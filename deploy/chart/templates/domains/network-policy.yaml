{{- range include "gitops-operator.domains" $ | fromJsonArray }}
{{- if and $.Values.networkPolicy.enabled .isEnabled .ports }}
---
# Extends deploy/network-policy.yaml, so that the operator can query and control {{ .title }}.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $.Values.fullnameOverride }}-{{ .name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: gitops-operator
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector: {}
          podSelector:
            {{- if .pods }}
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [{{ join ", " .pods }}]}
            {{- else }}
            matchLabels:
              app.kubernetes.io/name: {{ .name }}
            {{- end }}
      ports:
        {{- range .ports }}
        - {protocol: TCP, port: {{ . }}}
        {{- end }}
{{- end }}
{{- end }}
