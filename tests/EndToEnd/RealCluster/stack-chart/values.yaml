# The test sets the empty values.
replicas: 1
prometheus:
  annotations: {}
  prometheusSpec: {version: "", paused: false, retention: 10d}
alertmanager:
  annotations: {}
  alertmanagerSpec: {version: "", paused: false}
  configuration: ""
prometheusOperator:
  enabled: true
