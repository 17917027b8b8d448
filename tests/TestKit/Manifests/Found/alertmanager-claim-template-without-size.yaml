# The PVC template without a size passed validation, and Kubernetes rejected the StatefulSet.
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata: {name: m}
spec:
  storage: {volumeClaimTemplate: {spec: {}}}
