# Generated from chart/templates/domains/network-policy.yaml by "make manifests".
# Extends deploy/network-policy.yaml, so that the operator can query and control Prometheus.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gitops-operator-prometheus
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
        - {protocol: TCP, port: 10902}
