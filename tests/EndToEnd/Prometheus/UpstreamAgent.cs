namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>
/// Provides the objects that prometheus-operator 0.93 creates for a PrometheusAgent named <c>edge</c>
/// (https://github.com/prometheus-operator/prometheus-operator/tree/v0.93.0/pkg/prometheus/agent).
/// </summary>
/// <param name="onEachNode">True for a DaemonSet. False for a StatefulSet with two replicas and volumes.</param>
internal sealed class UpstreamAgent(bool onEachNode)
{
    private string Configuration =>
        $"""
            global:
              scrape_interval: 2s
              external_labels:
                prometheus: default/edge
                prometheus_replica: $(POD_NAME)
            scrape_configs:
            - job_name: {(onEachNode ? "podMonitor/default/agents/0" : "serviceMonitor/default/itself/0")}
              static_configs:
              - targets: [localhost:9090]
            remote_write:
            - url: http://prometheus-operated.default.svc:9090/api/v1/write
            """;

    /// <summary>Returns the PrometheusAgent object that prometheus-operator reconciles.</summary>
    public string Custom(bool paused) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: PrometheusAgent
            metadata: {name: edge, namespace: default}
            spec: { {{(onEachNode ? "mode: DaemonSet" : "replicas: 2")}}, paused: {{(paused ? "true" : "false")}} }
            """;

    /// <summary>Returns the configuration Secret and the headless Service.</summary>
    /// <param name="uid">The UID of the PrometheusAgent object.</param>
    public string Files(string uid) =>
        $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: prom-agent-edge, {{RenderOwnership(uid)}}}
            data: {prometheus.yaml.gz: {{UpstreamPrometheus.Packed(Configuration)}}}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: prometheus-agent-operated, {{RenderOwnership(uid)}}}
            spec:
              clusterIP: None
              ports: [{name: web, port: 9090, targetPort: web}]
              selector: {app.kubernetes.io/name: prometheus-agent}
            """;

    /// <summary>Returns the StatefulSet or the DaemonSet. Only the StatefulSet has an input hash annotation.</summary>
    public string Set(string uid, string version) =>
        $$"""
            apiVersion: apps/v1
            kind: {{(onEachNode ? "DaemonSet" : "StatefulSet")}}
            metadata:
              name: prom-agent-edge
              {{(onEachNode ? "" : "annotations: {prometheus-operator-input-hash: \"13370421\"}")}}
              {{RenderOwnership(uid).Replace(", ownerReferences", "\n  ownerReferences", StringComparison.Ordinal)}}
            spec:
              {{(onEachNode ? "" : "serviceName: prometheus-agent-operated\n  replicas: 2\n  podManagementPolicy: Parallel")}}
              selector:
                matchLabels: &labels
                  app.kubernetes.io/instance: edge
                  app.kubernetes.io/managed-by: prometheus-operator
                  app.kubernetes.io/name: prometheus-agent
                  operator.prometheus.io/name: edge
                  {{(onEachNode ? "" : "operator.prometheus.io/shard: \"0\"")}}
              template:
                metadata:
                  annotations: {kubectl.kubernetes.io/default-container: prometheus}
                  labels: *labels
                spec:
                  serviceAccountName: prometheus
                  initContainers:
                  - name: init-config-reloader
                    {{UpstreamPrometheus.Reloader(version, once: true, rules: null)}}
                  containers:
                  - name: prometheus
                    image: quay.io/prometheus/prometheus:v{{version}}
                    args:
                    - --config.file=/etc/prometheus/config_out/prometheus.env.yaml
                    - --web.enable-lifecycle
                    - --web.route-prefix=/
                    - {{(version.StartsWith("2.", StringComparison.Ordinal) ? "--enable-feature=agent" : "--agent")}}
                    - --storage.agent.path=/prometheus
                    ports: [{name: web, containerPort: 9090, protocol: TCP}]
                    readinessProbe: {httpGet: {path: /-/ready, port: web}, periodSeconds: 1, failureThreshold: 3}
                    volumeMounts:
                    - {name: config-out, mountPath: /etc/prometheus/config_out, readOnly: true}
                    - {name: prom-agent-edge-db, mountPath: /prometheus{{(onEachNode ? "" : ", subPath: prometheus-db")}} }
                  - name: config-reloader
                    {{UpstreamPrometheus.Reloader(version, once: false, rules: null)}}
                  volumes:
                  - {name: config, secret: {secretName: prom-agent-edge} }
                  - {name: config-out, emptyDir: {medium: Memory} }
                  {{(onEachNode ? "- {name: prom-agent-edge-db, emptyDir: {} }" : "")}}
              {{(onEachNode ? "" : Claims)}}
            """;

    private const string Claims = """
        volumeClaimTemplates:
          - metadata: {name: prom-agent-edge-db}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } }
        """;

    private static string RenderOwnership(string uid) => UpstreamPrometheus.RenderOwnership(uid, "PrometheusAgent", "edge", "v1alpha1");
}
