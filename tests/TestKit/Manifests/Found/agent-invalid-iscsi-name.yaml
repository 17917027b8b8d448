# The IQN passed validation, and Kubernetes rejected the StatefulSet.
apiVersion: monitoring.coreos.com/v1alpha1
kind: PrometheusAgent
metadata: {name: edge}
spec:
  volumes: [{name: san, iscsi: {iqn: o, lun: 3, targetPortal: portal}}]
