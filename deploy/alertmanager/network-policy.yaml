# Generated from chart/templates/domains/network-policy.yaml by "make manifests".
# Extends deploy/network-policy.yaml, so that the operator can query and control Alertmanager.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gitops-operator-alertmanager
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
              app.kubernetes.io/name: alertmanager
      ports:
        - {protocol: TCP, port: 9093}
