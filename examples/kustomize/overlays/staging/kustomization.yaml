apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: staging
resources:
  - ../../base
patches:
  - target:
      kind: Prometheus
    patch: |
      - op: replace
        path: /spec/retention
        value: 2d
