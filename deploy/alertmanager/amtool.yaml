# Adds amtool, which the operator uses to validate configurations before Alertmanager loads them. To keep the operator's image small, an
# init container copies amtool from the newest Alertmanager release when the pod starts.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitops-operator
spec:
  template:
    spec:
      initContainers:
        - name: amtool
          image: quay.io/prometheus/alertmanager:v0.33.1
          command: [sh, -c, mkdir -p /amtool/0.33.1 && cp /bin/amtool /amtool/0.33.1/]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - name: amtool
              mountPath: /amtool
      containers:
        - name: operator
          env:
            # Enables Alertmanager management. The alertmanager.enabled setting in the configuration overrides this variable.
            - name: GITOPS_OPERATOR_ALERTMANAGER
              value: "true"
          volumeMounts:
            - name: amtool
              mountPath: /usr/local/lib/amtool
              readOnly: true
      volumes:
        - name: amtool
          emptyDir:
            sizeLimit: 128Mi
