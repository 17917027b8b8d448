# The pod that prometheus-operator 0.93 renders for ../plain.yaml, according to its source. Containers, volumes and mounts that this
# operator omits have only their keys. Probes include the defaults of Kubernetes.
differences:
  # The operator marks the pods that it owns.
  - .metadata.labels.gitops-operator.dev/
  - .metadata.annotations.gitops-operator.dev/spec-hash
  # The server reads an uncompressed configuration, and the operator reloads it over HTTP.
  - .spec.initContainers[init-config-reloader]
  - .spec.containers[config-reloader]
  - .spec.containers[alertmanager].args[--config.file=
  - .spec.containers[alertmanager].volumeMounts[/etc/alertmanager/config]
  - .spec.containers[alertmanager].volumeMounts[/etc/alertmanager/config_out]
  - .spec.volumes[config-out]
  # Certificates are in the configuration's Secret, so that both change together.
  - .spec.containers[alertmanager].volumeMounts[/etc/alertmanager/certs]
  - .spec.volumes[tls-assets]
  # The web configuration exists only if the manifest needs it.
  - .spec.containers[alertmanager].args[--web.config.file=
  - .spec.containers[alertmanager].volumeMounts[/etc/alertmanager/web_config/
  - .spec.volumes[web-config]
  # Probes use the port's number.
  - .spec.containers[alertmanager].livenessProbe.httpGet.port
  - .spec.containers[alertmanager].readinessProbe.httpGet.port
  # All probes run every 5 seconds.
  - .spec.containers[alertmanager].livenessProbe.periodSeconds
  # The gossip configuration exists only with clusterTLS.
  - .spec.containers[alertmanager].volumeMounts[/etc/alertmanager/cluster_tls_config/
  - .spec.volumes[cluster-tls-config]
  # Peers have random names.
  - .spec.containers[alertmanager].args[--cluster.peer-name=
  - .spec.containers[alertmanager].env[POD_NAME]
template:
  metadata:
    annotations: {kubectl.kubernetes.io/default-container: alertmanager}
    labels:
      alertmanager: main
      app.kubernetes.io/instance: main
      app.kubernetes.io/managed-by: prometheus-operator
      app.kubernetes.io/name: alertmanager
      app.kubernetes.io/version: 0.33.1
  spec:
    terminationGracePeriodSeconds: 120
    initContainers: [{name: init-config-reloader}]
    containers:
      - name: config-reloader
      - name: alertmanager
        image: quay.io/prometheus/alertmanager:v0.33.1
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        args:
          - --config.file=/etc/alertmanager/config_out/alertmanager.env.yaml
          - --web.config.file=/etc/alertmanager/web_config/web-config.yaml
          - --web.route-prefix=/
          - --web.listen-address=:9093
          - --storage.path=/alertmanager
          - --data.retention=120h
          - --cluster.listen-address=[$(POD_IP)]:9094
          - --cluster.peer-name=$(POD_NAME)
          - --cluster.label=monitoring/main
          - --cluster.peer=alertmanager-main-0.alertmanager-operated:9094
          - --cluster.peer=alertmanager-main-1.alertmanager-operated:9094
          - --cluster.reconnect-timeout=5m
        env:
          - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        resources: {requests: {memory: 200Mi}}
        ports:
          - {name: web, containerPort: 9093, protocol: TCP}
          - {name: mesh-tcp, containerPort: 9094, protocol: TCP}
          - {name: mesh-udp, containerPort: 9094, protocol: UDP}
        livenessProbe:
          httpGet: {path: /-/healthy, port: web, scheme: HTTP}
          periodSeconds: 10
          failureThreshold: 10
          successThreshold: 1
          timeoutSeconds: 3
        readinessProbe:
          httpGet: {path: /-/ready, port: web, scheme: HTTP}
          periodSeconds: 5
          failureThreshold: 10
          successThreshold: 1
          timeoutSeconds: 3
          initialDelaySeconds: 3
        volumeMounts:
          - {mountPath: /alertmanager, name: alertmanager-main-db}
          - {mountPath: /etc/alertmanager/config_out}
          - {mountPath: /etc/alertmanager/certs, name: tls-assets, readOnly: true}
          - {mountPath: /etc/alertmanager/web_config/web-config.yaml}
          - {mountPath: /etc/alertmanager/config, name: config-volume}
          - {mountPath: /etc/alertmanager/cluster_tls_config/cluster-tls-config.yaml}
    volumes:
      - {name: alertmanager-main-db, emptyDir: {}}
      - {name: config-out}
      - {name: tls-assets}
      - {name: web-config}
      - {name: cluster-tls-config}
      - {name: config-volume, secret: {secretName: alertmanager-main-generated}}
