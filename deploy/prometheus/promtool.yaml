# Adds promtool, which the operator uses to validate rules and configurations before Prometheus loads them. Each manifest is validated with
# the newest promtool release of the same major version. To keep the operator's image small, init containers copy promtool from the
# Prometheus images when the pod starts.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitops-operator
spec:
  template:
    spec:
      initContainers:
        - name: promtool-2
          image: quay.io/prometheus/prometheus:v2.55.1
          command: [sh, -c, mkdir -p /promtool/2.55.1 && cp /bin/promtool /promtool/2.55.1/]
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources: &little
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 256Mi}
          volumeMounts: &folder
            - name: promtool
              mountPath: /promtool
        - name: promtool-3
          image: quay.io/prometheus/prometheus:v3.16.0
          command: [sh, -c, mkdir -p /promtool/3.16.0 && cp /bin/promtool /promtool/3.16.0/]
          securityContext: *restricted
          resources: *little
          volumeMounts: *folder
      containers:
        - name: operator
          env:
            # Enables Prometheus management. The prometheus.enabled setting in the configuration overrides this variable.
            - name: GITOPS_OPERATOR_PROMETHEUS
              value: "true"
          resources:
            limits:
              # Two promtool processes can run concurrently, and each needs up to 200 MiB for thousands of rules.
              memory: 1536Mi
          volumeMounts:
            - name: promtool
              mountPath: /usr/local/lib/promtool
              readOnly: true
      volumes:
        - name: promtool
          emptyDir:
            sizeLimit: 1Gi
