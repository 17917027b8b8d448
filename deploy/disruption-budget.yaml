# Allows a node drain to evict only one replica at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gitops-operator
spec:
  maxUnavailable: 1
  # Lets a drain take replicas that are not ready. Kubernetes 1.26 and later; older ones refuse the field.
  # unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: gitops-operator
