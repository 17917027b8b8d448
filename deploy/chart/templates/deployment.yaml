apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $.Values.fullnameOverride }}
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
spec:
  # One replica is active. The other replica is on standby and keeps its view of the live state up to date.
  replicas: {{ $.Values.replicas }}
  {{- if not (include "gitops-operator.isElected" $) }}
  # Without leader election, the old and the new pod would both be active during a rolling update.
  strategy:
    type: Recreate
  {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: gitops-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gitops-operator
        app.kubernetes.io/part-of: gitops-operator
        {{- with $.Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # Restarts the pods when the configuration changes.
        checksum/config: {{ toYaml $.Values.config | sha256sum }}
        {{- include "gitops-operator.overlay" (list (dict "kubectl.kubernetes.io/default-container" "operator" "cluster-autoscaler.kubernetes.io/safe-to-evict" "true") $.Values.podAnnotations) | nindent 8 }}
    spec:
      serviceAccountName: {{ $.Values.fullnameOverride }}
      # Only the operator container receives the token, through the volume named "kubernetes".
      automountServiceAccountToken: false
      # Leaves time for a running step to finish, which takes at most 30 seconds.
      terminationGracePeriodSeconds: 45
      securityContext:
        {{- include "gitops-operator.podSecurityContext" $ | nindent 8 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: gitops-operator
      {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "affinity" }}
      {{- with get $.Values $field }}
      {{ $field }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- with $.Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- if or (default dict $.Values.config.prometheus).enabled (default dict $.Values.config.alertmanager).enabled }}
      initContainers:
        {{- if (default dict $.Values.config.prometheus).enabled }}
        - name: promtool-2
          image: {{ $.Values.toolRegistry }}/prometheus:v2.55.1{{ include "gitops-operator.toolDigest" (list $ "promtool-2") }}
          command: [sh, -c, mkdir -p /promtool/2.55.1 && cp /bin/promtool /promtool/2.55.1/]
          securityContext:
            {{- include "gitops-operator.securityContext" $ | nindent 12 }}
          resources: &little
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 256Mi}
          volumeMounts: &folder
            - name: promtool
              mountPath: /promtool
        - name: promtool-3
          image: {{ $.Values.toolRegistry }}/prometheus:v3.16.0{{ include "gitops-operator.toolDigest" (list $ "promtool-3") }}
          command: [sh, -c, mkdir -p /promtool/3.16.0 && cp /bin/promtool /promtool/3.16.0/]
          securityContext:
            {{- include "gitops-operator.securityContext" $ | nindent 12 }}
          resources: *little
          volumeMounts: *folder
        {{- end }}
        {{- if (default dict $.Values.config.alertmanager).enabled }}
        - name: amtool
          image: {{ $.Values.toolRegistry }}/alertmanager:v0.33.1{{ include "gitops-operator.toolDigest" (list $ "amtool") }}
          command: [sh, -c, mkdir -p /amtool/0.33.1 && cp /bin/amtool /amtool/0.33.1/]
          securityContext:
            {{- include "gitops-operator.securityContext" $ | nindent 12 }}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - name: amtool
              mountPath: /amtool
        {{- end }}
      {{- end }}
      containers:
        - name: operator
          image: {{ include "gitops-operator.image" $ }}
          # Supports images that were loaded directly onto the nodes and do not exist in a registry.
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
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
            {{- range include "gitops-operator.domains" $ | fromJsonArray }}
            {{- if and .isEnabled (eq .setting "enabled") }}
            # Enables {{ .title }} management. The {{ .name }}.enabled setting in the configuration overrides this variable.
            - name: GITOPS_OPERATOR_{{ upper .name }}
              value: "true"
            {{- end }}
            {{- end }}
            {{- with $.Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: metrics
              containerPort: {{ include "gitops-operator.port" $ }}
            # Probes use a separate port, so that load on the main port does not delay them. The network policy does not expose this port.
            - name: health
              containerPort: {{ include "gitops-operator.healthPort" $ }}
          securityContext:
            {{- include "gitops-operator.securityContext" $ | nindent 12 }}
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
            {{- if $.Values.resources }}
            {{- toYaml $.Values.resources | nindent 12 }}
            {{- else }}
            requests:
              cpu: 50m
              memory: 256Mi
            limits:
              memory: {{ (default dict $.Values.config.prometheus).enabled | default false | ternary "1536Mi" "1Gi" }}
            {{- end }}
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
              mountPath: {{ include "gitops-operator.stateDirectory" $ }}
            - name: tmp
              mountPath: /tmp
            {{- if (default dict $.Values.config.prometheus).enabled }}
            - name: promtool
              mountPath: /usr/local/lib/promtool
              readOnly: true
            {{- end }}
            {{- if (default dict $.Values.config.alertmanager).enabled }}
            - name: amtool
              mountPath: /usr/local/lib/amtool
              readOnly: true
            {{- end }}
            {{- with $.Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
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
            name: {{ $.Values.fullnameOverride }}-config
        # Git credentials, which are optional for public repositories. You can rotate them without a restart.
        - name: git
          secret:
            secretName: {{ $.Values.gitSecret }}
            optional: true
            defaultMode: 0440
        # The repository mirrors. If they are lost, the operator clones the repositories again. The operator divides this size limit among
        # the mirrors. A large repository needs up to 2 GiB, which is twice limits.maxMirrorBytes. See docs/sizing.md.
        - name: state
          emptyDir:
            sizeLimit: {{ include "gitops-operator.stateSize" $ }}
        # Each Kustomize build copies its input files here. The kubelet evicts the pod if the volume exceeds its limit.
        - name: tmp
          emptyDir:
            sizeLimit: 1Gi
        {{- if (default dict $.Values.config.prometheus).enabled }}
        - name: promtool
          emptyDir:
            sizeLimit: 1Gi
        {{- end }}
        {{- if (default dict $.Values.config.alertmanager).enabled }}
        - name: amtool
          emptyDir:
            sizeLimit: 128Mi
        {{- end }}
        {{- with $.Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
