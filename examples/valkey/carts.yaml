# A Valkey primary with two replicas. Clients connect to the Service valkey-carts on port 6379. The password is in the key "password" of
# the Secret valkey-carts-auth.
apiVersion: gitops-operator.dev/v1alpha1
kind: Valkey
metadata:
  name: carts
  namespace: default
spec:
  # Automatic failover needs at least three members.
  size: 3
  version: 9.1.0
  storage:
    size: 8Gi
  resources:
    # Valkey stores up to 60% of this limit. It needs the rest while it writes a snapshot.
    limits: {memory: 1Gi}
  config:
    # For a cache, use allkeys-lru.
    maxmemory-policy: noeviction
