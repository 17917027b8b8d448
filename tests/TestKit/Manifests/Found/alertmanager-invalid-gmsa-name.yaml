# The GMSA name passed validation, and Kubernetes rejected the StatefulSet.
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata: {name: main}
spec:
  securityContext: {windowsOptions: {gmsaCredentialSpecName: ' '}}
