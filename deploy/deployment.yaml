# Generated from chart/templates/deployment.yaml by "make manifests".
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitops-operator
spec:
  # One replica is active. The other replica is on standby and keeps its view of the live state up to date.
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: gitops-operator
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
        kubectl.kubernetes.io/default-container: operator
    spec:
      serviceAccountName: gitops-operator
      # Only the operator container receives the token, through the volume named "kubernetes".
      automountServiceAccountToken: false
      # Leaves time for a running step to finish, which takes at most 30 seconds.
      terminationGracePeriodSeconds: 45
      securityContext:
        fsGroup: 1654
        runAsGroup: 1654
        runAsNonRoot: true
        runAsUser: 1654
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
          # Supports images that were loaded directly onto the nodes and do not exist in a registry.
          imagePullPolicy: IfNotPresent
          args: [run, --config, /etc/gitops-operator/config.yaml]
          env:
            # Prevents .NET from opening a diagnostics socket in /tmp.
            - name: DOTNET_EnableDiagnostics
              value: "0"
            # Standby replicas use this address to forward web UI requests and webhooks to the active replica.
            - name: GITOPS_OPERATOR_ADDRESS
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          ports:
            - name: metrics
              containerPort: 8080
            # Probes use a separate port, so that load on the main port does not delay them. The network policy does not expose this port.
            - name: health
              containerPort: 8081
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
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
              memory: 256Mi
            limits:
              memory: 1Gi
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
        # The ServiceAccount token. It is not mounted in init containers, which run third-party programs.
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
        # Git credentials, which are optional for public repositories. You can rotate them without a restart.
        - name: git
          secret:
            secretName: gitops-operator-git
            optional: true
            defaultMode: 0440
        # The repository mirrors. If they are lost, the operator clones the repositories again. The operator divides this size limit among
        # the mirrors. A large repository needs up to 2 GiB, which is twice limits.maxMirrorBytes. See docs/sizing.md.
        - name: state
          emptyDir:
            sizeLimit: 2Gi
        # Each Kustomize build copies its input files here. The kubelet evicts the pod if the volume exceeds its limit.
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi
