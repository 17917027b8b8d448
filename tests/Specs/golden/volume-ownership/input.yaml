apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: no-group}
spec:
  storage: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: ephemeral}
spec:
  storage: {ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: only-group}
spec:
  storage: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}
  thanos: {objectStorageConfig: {name: bucket, key: bucket.yaml}}
  securityContext: {fsGroup: 2000}
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: other-user}
spec:
  thanos: {objectStorageConfig: {name: bucket, key: bucket.yaml}}
  securityContext: {runAsUser: 1000}
  containers: [{name: thanos-sidecar, securityContext: {runAsUser: 1001}}]
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: valid-root}
spec:
  storage: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}
  thanos: {objectStorageConfig: {name: bucket, key: bucket.yaml}}
  securityContext: {runAsUser: 0}
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: valid-sidecar-user}
spec:
  thanos: {objectStorageConfig: {name: bucket, key: bucket.yaml}}
  containers: [{name: thanos-sidecar, securityContext: {runAsUser: 65534}}]
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: valid-without-uploads}
spec:
  thanos: {}
