{{- include "gitops-operator.grant" (list $ $.Values.fullnameOverride) }}
