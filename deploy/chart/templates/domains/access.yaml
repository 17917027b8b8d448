{{- range include "gitops-operator.domains" $ | fromJsonArray }}
{{- if .isEnabled }}
{{- include "gitops-operator.grant" (list $ (printf "%s-%s" $.Values.fullnameOverride .role)) }}
{{- end }}
{{- end }}
