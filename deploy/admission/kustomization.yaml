# Admission policies that limit what the operator's ServiceAccount can write (see docs/security.md). They require Kubernetes 1.30 or later.
# To enable them, add this component to "components" in deploy/kustomization.yaml.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - policy.yaml
