namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>
/// Provides the objects that prometheus-operator 0.93 creates for an Alertmanager named <c>main</c> with three replicas and no volumes
/// (https://github.com/prometheus-operator/prometheus-operator/blob/v0.93.0/pkg/alertmanager/statefulset.go). The config-reloader sidecar
/// is omitted, because these pods never reload their configuration.
/// </summary>
internal static class UpstreamAlertmanager
{
    public static string Custom(bool paused) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: default}
            spec: {replicas: 3, paused: {{(paused ? "true" : "false")}}}
            """;

    /// <param name="uid">The UID of the Alertmanager object.</param>
    /// <param name="configuration">The merged configuration that prometheus-operator would generate.</param>
    public static string Objects(string uid, string version, string configuration) =>
        $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: alertmanager-main-generated, {{Made(uid)}}}
            data: {alertmanager.yaml.gz: {{UpstreamPrometheus.Packed(configuration)}}}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: alertmanager-operated, {{Made(uid)}}}
            spec:
              clusterIP: None
              publishNotReadyAddresses: true
              ports:
              - {name: web, port: 9093, targetPort: web, protocol: TCP}
              - {name: tcp-mesh, port: 9094, targetPort: mesh-tcp, protocol: TCP}
              - {name: udp-mesh, port: 9094, targetPort: mesh-udp, protocol: UDP}
              selector: {app.kubernetes.io/name: alertmanager}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: alertmanager-main, {{Made(uid)}}}
            spec:
              serviceName: alertmanager-operated
              replicas: 3
              podManagementPolicy: Parallel
              selector:
                matchLabels: &labels
                  alertmanager: main
                  app.kubernetes.io/instance: main
                  app.kubernetes.io/managed-by: prometheus-operator
                  app.kubernetes.io/name: alertmanager
              template:
                metadata: {labels: *labels}
                spec:
                  initContainers:
                  - name: init-config-reloader
                    image: quay.io/prometheus/alertmanager:v{{version}}
                    env: [{name: PATH, value: /usr/bin}]
                    command:
                    - /bin/sh
                    - -c
                    - gzip -dc /etc/alertmanager/config/alertmanager.yaml.gz > /etc/alertmanager/config_out/alertmanager.env.yaml
                    volumeMounts:
                    - {name: config-volume, mountPath: /etc/alertmanager/config}
                    - {name: config-out, mountPath: /etc/alertmanager/config_out}
                  containers:
                  - name: alertmanager
                    image: quay.io/prometheus/alertmanager:v{{version}}
                    args:
                    - --config.file=/etc/alertmanager/config_out/alertmanager.env.yaml
                    - --storage.path=/alertmanager
                    - --data.retention=120h
                    - --cluster.listen-address=[$(POD_IP)]:9094
                    - --web.listen-address=:9093
                    - --web.route-prefix=/
                    - --cluster.label=default/main
                    - --cluster.peer=alertmanager-main-0.alertmanager-operated:9094
                    - --cluster.peer=alertmanager-main-1.alertmanager-operated:9094
                    - --cluster.peer=alertmanager-main-2.alertmanager-operated:9094
                    - --cluster.reconnect-timeout=5m
                    env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP} } }]
                    ports:
                    - {name: web, containerPort: 9093, protocol: TCP}
                    - {name: mesh-tcp, containerPort: 9094, protocol: TCP}
                    - {name: mesh-udp, containerPort: 9094, protocol: UDP}
                    readinessProbe: {httpGet: {path: /-/ready, port: web}, periodSeconds: 1, failureThreshold: 10}
                    volumeMounts:
                    - {name: config-out, mountPath: /etc/alertmanager/config_out, readOnly: true}
                    - {name: alertmanager-main-db, mountPath: /alertmanager}
                  volumes:
                  - {name: config-volume, secret: {secretName: alertmanager-main-generated} }
                  - {name: config-out, emptyDir: {medium: Memory} }
                  - {name: alertmanager-main-db, emptyDir: {} }
            """;

    private static string Made(string uid) => UpstreamPrometheus.Made(uid, "Alertmanager", label: "operated-alertmanager");
}
