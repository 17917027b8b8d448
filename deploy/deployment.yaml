apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitops-operator
spec:
  # One is active, one is on standby with live state known.
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: gitops-operator
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: operator
    spec:
      serviceAccountName: gitops-operator
      # The operator's own container gets it, as the volume kubernetes.
      automountServiceAccountToken: false
      # A step that is under way ends first; it has 30 s at most.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: gitops-operator
      containers:
        - name: operator
          image: gitops-operator
          # An image that was loaded into the nodes by hand is one that no registry has.
          imagePullPolicy: IfNotPresent
          args: [run, --config, /etc/gitops-operator/config.yaml]
          env:
            # Its diagnostics would open a socket in /tmp.
            - name: DOTNET_EnableDiagnostics
              value: "0"
            # A standby shows the page of the active replica, and tells it of webhooks.
            - name: GITOPS_OPERATOR_ADDRESS
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          ports:
            - name: metrics
              containerPort: 8080
            # Probes have a port of their own, which the network policy opens to nobody: however busy the other one is, the kubelet is answered.
            - name: health
              containerPort: 8081
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          startupProbe:
            httpGet: {path: /healthz, port: health}
            timeoutSeconds: 3
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: health}
            timeoutSeconds: 3
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            timeoutSeconds: 3
            periodSeconds: 5
          resources:
            requests:
              cpu: 50m
              memory: 192Mi
            limits:
              memory: 512Mi
          volumeMounts:
            - name: kubernetes
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
            - name: config
              mountPath: /etc/gitops-operator
              readOnly: true
            - name: git
              mountPath: /var/run/secrets/gitops-operator/git
              readOnly: true
            - name: state
              mountPath: /var/lib/gitops-operator
            - name: tmp
              mountPath: /tmp
      volumes:
        # The token of the service account, which init containers with programs of others do not get.
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 3607
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - {key: ca.crt, path: ca.crt}
              - downwardAPI:
                  items:
                    - path: namespace
                      fieldRef:
                        fieldPath: metadata.namespace
        - name: config
          configMap:
            name: gitops-operator-config
        # Credentials of git servers; a public repository needs none. Rotation needs no restart.
        - name: git
          secret:
            secretName: gitops-operator-git
            optional: true
            defaultMode: 0440
        # Mirrors of the repositories: losing them costs one clone. The operator reads this limit and shares it out among them
        # (docs/security.md); a large one needs up to 2 GiB (twice limits.maxMirrorBytes).
        - name: state
          emptyDir:
            sizeLimit: 2Gi
        # Each Kustomize build copies its input files here. The kubelet evicts the pod if the volume exceeds its limit.
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi
