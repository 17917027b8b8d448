{{- if and $.Values.networkPolicy.enabled ((default dict $.Values.config.prometheus).enabled) }}
# Extends deploy/network-policy.yaml, so that the operator can reload Prometheus and query its active configuration.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $.Values.fullnameOverride }}-prometheus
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
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [prometheus, prometheus-agent]}
      ports:
        - {protocol: TCP, port: 9090}
        # The Thanos sidecar reports failed uploads on this port.
        - {protocol: TCP, port: 10902}
{{- end }}
