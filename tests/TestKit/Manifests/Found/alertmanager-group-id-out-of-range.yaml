# The group ID passed validation, and Kubernetes rejected the StatefulSet.
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata: {name: main}
spec:
  securityContext: {fsGroup: 9223372036854775807}
