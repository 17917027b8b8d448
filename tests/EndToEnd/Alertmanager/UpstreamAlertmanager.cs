using GitOpsOperator.EndToEnd.Tests.Prometheus;

namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

/// <summary>
/// Provides the objects that prometheus-operator 0.93 creates for an Alertmanager named <c>main</c> without volumes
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
    /// <param name="namespaceName">The namespace in which the caller creates the objects.</param>
    public static string Objects(
        string uid,
        string version,
        string configuration,
        int replicas = 3,
        string portName = "web",
        string namespaceName = "default"
    ) =>
        $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: alertmanager-main-generated, {{RenderMetadata(uid)}}}
            data: {alertmanager.yaml.gz: {{UpstreamPrometheus.Packed(configuration)}}}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: alertmanager-operated, {{RenderMetadata(uid)}}}
            spec:
              clusterIP: None
              publishNotReadyAddresses: true
              ports:
              - {name: {{portName}}, port: 9093, targetPort: {{portName}}, protocol: TCP}
              - {name: tcp-mesh, port: 9094, targetPort: mesh-tcp, protocol: TCP}
              - {name: udp-mesh, port: 9094, targetPort: mesh-udp, protocol: UDP}
              selector: {app.kubernetes.io/name: alertmanager}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: alertmanager-main, {{RenderMetadata(uid)}}}
            spec:
              serviceName: alertmanager-operated
              replicas: {{replicas}}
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
                    env: [{name: PATH, value: "/usr/bin:/bin"}]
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
                    - "--cluster.listen-address={{(replicas > 1 ? "[$(POD_IP)]:9094" : "")}}"
                    - --web.listen-address=:9093
                    - --web.route-prefix=/
                    - --cluster.label={{namespaceName}}/main
                    {{string.Join("\n        ", Enumerable.Range(0, replicas).Select(Peer))}}
                    - --cluster.reconnect-timeout=5m
                    env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP} } }]
                    ports:
                    - {name: {{portName}}, containerPort: 9093, protocol: TCP}
                    - {name: mesh-tcp, containerPort: 9094, protocol: TCP}
                    - {name: mesh-udp, containerPort: 9094, protocol: UDP}
                    readinessProbe: {httpGet: {path: /-/ready, port: {{portName}} }, periodSeconds: 1, failureThreshold: 10}
                    volumeMounts:
                    - {name: config-out, mountPath: /etc/alertmanager/config_out, readOnly: true}
                    - {name: alertmanager-main-db, mountPath: /alertmanager}
                  volumes:
                  - {name: config-volume, secret: {secretName: alertmanager-main-generated} }
                  - {name: config-out, emptyDir: {medium: Memory} }
                  - {name: alertmanager-main-db, emptyDir: {} }
            """;

    private static string Peer(int ordinal) => $"- --cluster.peer=alertmanager-main-{ordinal}.alertmanager-operated:9094";

    private static string RenderMetadata(string uid) =>
        UpstreamPrometheus.RenderOwnership(uid, "Alertmanager", label: "operated-alertmanager");
}
