{{- $connection := printf "valkey-%s-connection" .Release.Name -}}
{{- $tls := or .Values.useTls (and (kindIs "map" .Values.valkey.tls) (eq (dig "client" "mode" "Required" .Values.valkey.tls) "Required")) -}}
{{- $client := `valkey-cli -h "$VALKEY_HOST" -p "$VALKEY_PORT" $([ "$VALKEY_TLS" = false ] || echo --tls --cacert /valkey/ca.crt)` -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
spec:
  replicas: 1
  selector:
    matchLabels: {app: {{ .Release.Name | quote }}}
  template:
    metadata:
      labels: {app: {{ .Release.Name | quote }}}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 5
      securityContext:
        runAsNonRoot: true
        {{- /* The image runs as root by default. OpenShift assigns a user, and rejects any other. */}}
        {{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
        runAsUser: 999
        {{- end }}
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: application
          image: {{ .Values.image }}
          command:
            - sh
            - -c
            - trap exit TERM; while true; do {{ $client }} INCR visits; sleep 2; done
          # The operator creates the connection Secret when the Valkey serves clients. Until then, Kubernetes does not start the container.
          env:
            - name: VALKEY_HOST
              valueFrom:
                secretKeyRef: {name: {{ $connection }}, key: host}
            # A release restarts this pod before the operator has updated the Secret, so the protocol comes from the release's values.
            - {name: VALKEY_PORT, value: {{ ternary "6380" "6379" $tls | quote }}}
            - {name: VALKEY_TLS, value: {{ $tls | quote }}}
            # A release can change its own password Secret and restart this pod before the operator has copied the password.
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef: {name: {{ dig "auth" "secretName" $connection .Values.valkey }}, key: password}
          volumeMounts:
            - {name: valkey-ca, mountPath: /valkey, readOnly: true}
          readinessProbe:
            exec:
              command: [sh, -c, 'test "$({{ $client }} PING)" = PONG']
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      volumes:
        - name: valkey-ca
          secret: {secretName: {{ $connection }}, items: [{key: ca.crt, path: ca.crt}]}
