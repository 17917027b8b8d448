# The pod that prometheus-operator 0.93 renders for ../plain.yaml, according to its source. Containers, volumes and mounts that this
# operator omits have only their keys. Probes include the defaults of Kubernetes.
differences:
  # The operator marks the pods that it owns.
  - .metadata.labels.gitops-operator.dev/
  - .metadata.annotations.gitops-operator.dev/spec-hash
  # The server reads an uncompressed configuration, and the operator reloads it over HTTP.
  - .spec.initContainers[init-config-reloader]
  - .spec.containers[config-reloader]
  - .spec.containers[prometheus].args[--config.file=
  - .spec.containers[prometheus].volumeMounts[/etc/prometheus/config]
  - .spec.containers[prometheus].volumeMounts[/etc/prometheus/config_out]
  - .spec.volumes[config-out]
  # Certificates are in the configuration's Secret, so that both change together.
  - .spec.containers[prometheus].volumeMounts[/etc/prometheus/certs]
  - .spec.volumes[tls-assets]
  # The web configuration exists only if the manifest needs it.
  - .spec.containers[prometheus].args[--web.config.file=
  - .spec.containers[prometheus].volumeMounts[/etc/prometheus/web_config/
  - .spec.volumes[web-config]
  # Probes use the port's number.
  - .spec.containers[prometheus].livenessProbe.httpGet.port
  - .spec.containers[prometheus].readinessProbe.httpGet.port
  - .spec.containers[prometheus].startupProbe.httpGet.port
  # The startup probe runs more often, and allows the same total time.
  - .spec.containers[prometheus].startupProbe.periodSeconds
  - .spec.containers[prometheus].startupProbe.failureThreshold
  # Prometheus itself expands the pod's name in external labels.
  - .spec.containers[prometheus].env[POD_NAME]
  # False is the default.
  - .spec.shareProcessNamespace=false
template:
  metadata:
    annotations: {kubectl.kubernetes.io/default-container: prometheus}
    labels:
      prometheus: main
      app.kubernetes.io/instance: main
      app.kubernetes.io/managed-by: prometheus-operator
      app.kubernetes.io/name: prometheus
      app.kubernetes.io/version: 3.5.3
      operator.prometheus.io/name: main
      operator.prometheus.io/shard: "0"
  spec:
    terminationGracePeriodSeconds: 600
    automountServiceAccountToken: true
    shareProcessNamespace: false
    initContainers: [{name: init-config-reloader}]
    containers:
      - name: config-reloader
      - name: prometheus
        image: quay.io/prometheus/prometheus:v3.5.3
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        args:
          - --config.file=/etc/prometheus/config_out/prometheus.env.yaml
          - --web.config.file=/etc/prometheus/web_config/web-config.yaml
          - --web.route-prefix=/
          - --web.enable-lifecycle
          - --storage.tsdb.retention.time=24h
          - --storage.tsdb.path=/prometheus
        ports: [{name: web, containerPort: 9090, protocol: TCP}]
        startupProbe:
          httpGet: {path: /-/ready, port: web, scheme: HTTP}
          periodSeconds: 15
          failureThreshold: 60
          successThreshold: 1
          timeoutSeconds: 3
        livenessProbe:
          httpGet: {path: /-/healthy, port: web, scheme: HTTP}
          periodSeconds: 5
          failureThreshold: 6
          successThreshold: 1
          timeoutSeconds: 3
        readinessProbe:
          httpGet: {path: /-/ready, port: web, scheme: HTTP}
          periodSeconds: 5
          failureThreshold: 3
          successThreshold: 1
          timeoutSeconds: 3
        volumeMounts:
          - {mountPath: /prometheus, name: prometheus-main-db}
          - {mountPath: /etc/prometheus/config_out}
          - {mountPath: /etc/prometheus/certs, name: tls-assets, readOnly: true}
          - {mountPath: /etc/prometheus/web_config/web-config.yaml}
          - {mountPath: /etc/prometheus/rules/prometheus-main-rulefiles-0, name: prometheus-main-rulefiles-0, readOnly: true}
          - {mountPath: /etc/prometheus/rules/prometheus-main-rulefiles-1, name: prometheus-main-rulefiles-1, readOnly: true}
          - {mountPath: /etc/prometheus/rules/prometheus-main-rulefiles-2, name: prometheus-main-rulefiles-2, readOnly: true}
    volumes:
      - {name: prometheus-main-db, emptyDir: {}}
      - {name: config-out}
      - {name: tls-assets}
      - {name: web-config}
      - {name: config, secret: {secretName: prometheus-main}}
      - {name: prometheus-main-rulefiles-0, configMap: {name: prometheus-main-rulefiles-0, optional: true}}
      - {name: prometheus-main-rulefiles-1, configMap: {name: prometheus-main-rulefiles-1, optional: true}}
      - {name: prometheus-main-rulefiles-2, configMap: {name: prometheus-main-rulefiles-2, optional: true}}
