# deploy/kustomization.yaml already includes rbac.yaml. This component has no effect, and exists so that overlays can still refer to it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: ClusterRole, name: gitops-operator-etcd-tls}
    patch: '[{"op": "test", "path": "/kind", "value": "ClusterRole"}]'
