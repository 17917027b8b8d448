# The Flux Kustomization in clusters/production sets REGION.
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata:
  name: main
spec:
  externalLabels:
    region: ${REGION}
