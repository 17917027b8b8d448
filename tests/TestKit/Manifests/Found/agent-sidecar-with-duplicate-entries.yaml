# The duplicate variable passed validation, and server-side apply rejected the StatefulSet.
apiVersion: monitoring.coreos.com/v1alpha1
kind: PrometheusAgent
metadata: {name: main}
spec:
  containers: [{name: proxy, image: registry.example/proxy, env: [{name: A, value: first}, {name: A, value: second}]}]
