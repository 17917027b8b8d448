{{- if and $.Values.networkPolicy.enabled ((default dict $.Values.config.valkey).enabled) }}
# Extends deploy/network-policy.yaml, so that the operator can query Valkey members and change their roles.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $.Values.fullnameOverride }}-valkey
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
            matchLabels:
              app.kubernetes.io/name: valkey
      ports:
        - {protocol: TCP, port: 6379}
        - {protocol: TCP, port: 6380}
{{- end }}
