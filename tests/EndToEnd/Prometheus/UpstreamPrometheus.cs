using System.IO.Compression;
using System.Text;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>
/// Provides the objects that prometheus-operator 0.93 creates for a Prometheus named <c>main</c>
/// (https://github.com/prometheus-operator/prometheus-operator/blob/v0.93.0/pkg/prometheus/server/statefulset.go). A shell script replaces
/// the config-reloader. The script inserts the pod name into the configuration, and reloads Prometheus when a file changes.
/// </summary>
internal static class UpstreamPrometheus
{
    private const string Rules = "prometheus-main-rulefiles-0";

    private const string ClaimTemplates =
        "volumeClaimTemplates: [{metadata: {name: prometheus-main-db}, "
        + "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } } }]";

    private const string RuleFile = "groups: [{name: upstream, rules: [{record: 'test:upstream', expr: vector(1)}]}]";

    private const string Configuration = """
        global:
          evaluation_interval: 2s
          scrape_interval: 2s
          external_labels:
            prometheus: default/main
            prometheus_replica: $(POD_NAME)
        rule_files:
        - /etc/prometheus/rules/prometheus-main-rulefiles-0/*.yaml
        scrape_configs:
        - job_name: serviceMonitor/default/itself/0
          static_configs:
          - targets: [localhost:9090]
        """;

    /// <summary>Returns the Prometheus object that prometheus-operator reconciles.</summary>
    public static string Custom(bool paused) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: default}
            spec: {replicas: 2, paused: {{(paused ? "true" : "false")}}}
            """;

    /// <summary>Returns the Secrets and the ConfigMap that the pods mount, and the headless Service.</summary>
    /// <param name="uid">The UID of the Prometheus object.</param>
    /// <param name="rules">The rule file, on one line.</param>
    public static string Files(string uid, string configuration = Configuration, string rules = RuleFile, string portName = "web") =>
        $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: prometheus-main, {{RenderOwnership(uid)}}}
            data: {prometheus.yaml.gz: {{Packed(configuration)}}}
            ---
            apiVersion: v1
            kind: Secret
            metadata: {name: prometheus-main-tls-assets-0, {{RenderOwnership(uid)}}}
            ---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: prometheus-main-rulefiles-0, {{RenderOwnership(uid)}}}
            data:
              default-upstream-2b1c7e0a-5d34-4f6b-9a21-0c8e4d7f3b65.yaml: |
                {{rules}}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: prometheus-operated, {{RenderOwnership(uid)}}}
            spec:
              clusterIP: None
              ports: [{name: {{portName}}, port: 9090, targetPort: {{portName}} }]
              selector: {app.kubernetes.io/name: prometheus}
            """;

    public static string StatefulSet(string uid, string version, int replicas = 2, string portName = "web", bool hasVolume = true) =>
        $$"""
            apiVersion: apps/v1
            kind: StatefulSet
            metadata:
              name: prometheus-main
              annotations: {prometheus-operator-input-hash: "13370421"}
              {{RenderOwnership(uid).Replace(", ownerReferences", "\n  ownerReferences", StringComparison.Ordinal)}}
            spec:
              serviceName: prometheus-operated
              replicas: {{replicas}}
              podManagementPolicy: Parallel
              selector:
                matchLabels: &labels
                  app.kubernetes.io/instance: main
                  app.kubernetes.io/managed-by: prometheus-operator
                  app.kubernetes.io/name: prometheus
                  operator.prometheus.io/name: main
                  operator.prometheus.io/shard: "0"
                  prometheus: main
              template:
                metadata:
                  annotations: {kubectl.kubernetes.io/default-container: prometheus}
                  labels: *labels
                spec:
                  serviceAccountName: prometheus
                  initContainers:
                  - name: init-config-reloader
                    {{Reloader(version, once: true, Rules)}}
                  containers:
                  - name: prometheus
                    image: quay.io/prometheus/prometheus:v{{version}}
                    args:
                    - --config.file=/etc/prometheus/config_out/prometheus.env.yaml
                    - --web.enable-lifecycle
                    - --web.route-prefix=/
                    - --storage.tsdb.retention.time=24h
                    - --storage.tsdb.path=/prometheus
                    ports: [{name: {{portName}}, containerPort: 9090, protocol: TCP}]
                    readinessProbe: {httpGet: {path: /-/ready, port: {{portName}} }, periodSeconds: 1, failureThreshold: 3}
                    volumeMounts:
                    - {name: config-out, mountPath: /etc/prometheus/config_out, readOnly: true}
                    - {name: tls-assets, mountPath: /etc/prometheus/certs, readOnly: true}
                    - {name: prometheus-main-db, mountPath: /prometheus, subPath: "{{(hasVolume ? "prometheus-db" : "")}}"}
                    - {name: prometheus-main-rulefiles-0, mountPath: /etc/prometheus/rules/prometheus-main-rulefiles-0, readOnly: true}
                  - name: config-reloader
                    {{Reloader(version, once: false, Rules)}}
                  volumes:
                  - {name: config, secret: {secretName: prometheus-main} }
                  - {name: config-out, emptyDir: {medium: Memory} }
                  - {name: tls-assets, projected: {sources: [{secret: {name: prometheus-main-tls-assets-0} }] } }
                  - {name: prometheus-main-rulefiles-0, configMap: {name: prometheus-main-rulefiles-0, optional: true} }
                  {{(hasVolume ? "" : "- {name: prometheus-main-db, emptyDir: {} }")}}
              {{(hasVolume ? ClaimTemplates : "")}}
            """;

    /// <summary>Returns the labels and the owner reference that prometheus-operator sets on its objects.</summary>
    /// <param name="label">The label that identifies the type of server.</param>
    public static string RenderOwnership(
        string uid,
        string kind = "Prometheus",
        string name = "main",
        string apiVersion = "v1",
        string label = "operated-prometheus"
    ) =>
        $"labels: {{app.kubernetes.io/managed-by: prometheus-operator, managed-by: prometheus-operator, {label}: \"true\"}}, "
        + $"ownerReferences: [{{apiVersion: monitoring.coreos.com/{apiVersion}, kind: {kind}, name: {name}, uid: {uid}, controller: true, "
        + "blockOwnerDeletion: true}]";

    /// <summary>
    /// Returns a container that simulates the config-reloader. It renders the configuration either once or whenever the mounted files
    /// change.
    /// </summary>
    /// <param name="rules">The name of the volume that contains the rule files. Null if there are no rules.</param>
    public static string Reloader(string version, bool once, string? rules)
    {
        var script = once
            ? "render"
            : "trap exit TERM; was=$(state); while sleep 1; do is=$(state); [ $is = $was ] && continue; was=$is; render; "
                + "curl -s -X POST http://localhost:9090/-/reload; done";
        var mount = rules is null ? "" : $"\n        - {{name: {rules}, mountPath: /etc/prometheus/rules/{rules}}}";
        return $$"""
            image: quay.io/prometheus/prometheus:v{{version}}
                    env: [{name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name} } }, {name: PATH, value: "/usr/bin:/bin"}]
                    command:
                    - /bin/sh
                    - -c
                    - >-
                      render() {
                      gzip -dc /etc/prometheus/config/prometheus.yaml.gz | sed "s/[$](POD_NAME)/$POD_NAME/"
                      > /etc/prometheus/config_out/prometheus.env.yaml; };
                      state() { cat /etc/prometheus/config/* /etc/prometheus/rules/*/* | md5sum | cut -c1-32; };
                      {{script}}
                    volumeMounts:
                    - {name: config, mountPath: /etc/prometheus/config}
                    - {name: config-out, mountPath: /etc/prometheus/config_out}{{mount}}
            """;
    }

    public static string Packed(string text)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        return Convert.ToBase64String(packed.ToArray());
    }
}
