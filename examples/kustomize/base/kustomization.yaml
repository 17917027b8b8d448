apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - etcd.yaml
  - prometheus.yaml
  - alertmanager.yaml
  - etcd-monitor.yaml
  - etcd-rules.yaml
