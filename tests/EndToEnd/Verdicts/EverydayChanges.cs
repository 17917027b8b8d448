using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

internal sealed record EverydayChange(string Name, RepositoryFile File);

/// <summary>An ordinary production cluster of each kind, and harmless changes to them.</summary>
internal static class EverydayChanges
{
    public const string Namespace = "shop";

    private const string Resources = "resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 1Gi} }";
    private const string Tolerations = "tolerations: [{key: dedicated, value: shop, effect: NoSchedule}]";
    private const string StoreVolume = "storage: {size: 8Gi, storageClassName: expandable}";
    private const string ServerVolume =
        "storage: {volumeClaimTemplate: {spec: {storageClassName: expandable, resources: {requests: {storage: 8Gi} } } } }";

    private const string Monitoring = "monitoring.coreos.com/v1";
    private const string MonitoringAlpha = "monitoring.coreos.com/v1alpha1";

    private static readonly RepositoryFile Prerequisites = new(
        $"{Namespace}/namespace.yaml",
        $$"""
        apiVersion: v1
        kind: Namespace
        metadata: {name: {{Namespace}} }
        ---
        apiVersion: v1
        kind: ServiceAccount
        metadata: {name: prometheus, namespace: {{Namespace}} }
        ---
        {{VerdictCase.WriteDiscoveryAccess(Namespace, "prometheus")}}
        ---
        apiVersion: v1
        kind: ResourceQuota
        metadata: {name: {{VerdictCase.QuotaName}}, namespace: {{Namespace}} }
        spec: {hard: {pods: 50, requests.storage: 500Gi} }
        """,
        IsPrerequisite: true
    );

    private static readonly RepositoryFile Etcd = WriteManifest(
        "gitops-operator.dev/v1alpha1",
        "EtcdCluster",
        "main",
        $"version: {Binaries.FindLatest("etcd")}",
        "size: 3",
        Resources,
        StoreVolume,
        "tls: {}",
        "auth: {users: [{name: admin, roles: [root]}]}",
        "options: {quotaBackendBytes: 256Mi, autoCompaction: {mode: periodic, retention: 1h} }",
        "backup: {schedule: '0 3 * * *', keep: 3}"
    );

    private static readonly RepositoryFile Valkey = WriteManifest(
        "gitops-operator.dev/v1alpha1",
        "Valkey",
        "main",
        "version: 9.1.0",
        "size: 3",
        Resources,
        StoreVolume,
        "config: {maxmemory-policy: noeviction}",
        "backup: {schedule: '0 3 * * *', keep: 3}"
    );

    private static readonly RepositoryFile Prometheus = WriteServer(
        Monitoring,
        "Prometheus",
        "prometheus",
        "serviceAccountName: prometheus",
        "retention: 15d",
        "serviceMonitorSelector: {}",
        "ruleSelector: {}",
        "alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}"
    );

    private static readonly RepositoryFile Agent = WriteServer(
        MonitoringAlpha,
        "PrometheusAgent",
        "prometheus",
        "serviceAccountName: prometheus",
        "podMonitorSelector: {}",
        "remoteWrite: [{url: 'http://127.0.0.1:9201/write'}]"
    );

    private static readonly RepositoryFile Alertmanager = WriteServer(
        Monitoring,
        "Alertmanager",
        "alertmanager",
        "alertmanagerConfigSelector: {}"
    );

    private static readonly RepositoryFile Rule = WriteRule("targets", "TargetDown", "up == 0");
    private static readonly RepositoryFile Monitor = WriteMonitor("prometheus", "operated-prometheus");
    private static readonly RepositoryFile Route = WriteRoute("orders");

    public static RepositoryFile[] InitialFiles => [Prerequisites, Etcd, Valkey, Prometheus, Agent, Alertmanager, Rule, Monitor, Route];

    /// <summary>The status files of the clusters.</summary>
    public static string[] StatusFiles =>
        ["main.yaml", "valkey-main.yaml", "prometheus-main.yaml", "prometheusagent-main.yaml", "alertmanager-main.yaml"];

    public static List<EverydayChange> ListAll() => [.. ListCommonChanges(), .. ListStoreChanges(), .. ListMonitoringChanges()];

    private static IEnumerable<EverydayChange> ListCommonChanges()
    {
        RepositoryFile[] clusters = [Etcd, Valkey, Prometheus, Agent, Alertmanager];
        return
        [
            .. clusters.Select(cluster => Replace("more memory", cluster, "memory: 1Gi", "memory: 2Gi")),
            .. clusters.Select(cluster => Replace("more CPU", cluster, "cpu: 100m", "cpu: 200m")),
            .. clusters.Select(cluster => Add("tolerations", cluster, Tolerations)),
            .. clusters.Select(UpgradePatch),
        ];
    }

    private static IEnumerable<EverydayChange> ListStoreChanges()
    {
        foreach (var store in (RepositoryFile[])[Etcd, Valkey])
        {
            yield return Add("pod label", store, "podLabels: {team: shop}");
            yield return Add("pod annotation", store, "podAnnotations: {example.com/owner: shop}");
            yield return Replace("five members", store, "size: 3", "size: 5");
            yield return Replace("backup schedule", store, "0 3 * * *", "0 */6 * * *");
            yield return Replace("more kept backups", store, "keep: 3", "keep: 7");
        }

        yield return Replace("log level", Etcd, "options: {", "options: {extraFlags: {log-level: warn}, ");
        yield return Replace("added user", Etcd, "users: [", "users: [{name: deploy, roles: [root]}, ");
        yield return Add("defragmentation schedule", Etcd, "maintenance: {schedule: '0 4 * * 0'}");
        yield return Replace("runtime setting", Valkey, "config: {", "config: {slowlog-max-len: 256, ");
        yield return Replace("log level", Valkey, "config: {", "config: {loglevel: verbose, ");
        yield return Add("added user", Valkey, "auth: {users: [{name: reports, password: {secret: reports}, rules: '~report:* +@read'}]}");
        yield return Add("exporter", Valkey, "metrics: {}");
    }

    private static IEnumerable<EverydayChange> ListMonitoringChanges()
    {
        foreach (var server in (RepositoryFile[])[Prometheus, Agent, Alertmanager])
        {
            yield return Replace("one more replica", server, "replicas: 2", "replicas: 3");
            yield return Add("log level", server, "logLevel: debug");
            yield return Add(
                "pod label and annotation",
                server,
                "podMetadata: {labels: {team: shop}, annotations: {example.com/owner: shop} }"
            );
        }

        yield return Replace("longer retention", Prometheus, "retention: 15d", "retention: 30d");
        yield return Add("scrape interval", Prometheus, "scrapeInterval: 20s");
        yield return new("new rule", WriteRule("reloads", "ReloadFailed", "prometheus_config_last_reload_successful == 0"));
        yield return Replace("longer pending time", Rule, "for: 10m", "for: 15m");
        yield return new("new monitor", WriteMonitor("alertmanager", "operated-alertmanager"));
        yield return new("new receiver", WriteRoute("billing"));
        yield return Replace("repeat interval", Route, "repeatInterval: 4h", "repeatInterval: 12h");
    }

    /// <summary>The change is only planned, so the release need not be downloaded.</summary>
    private static EverydayChange UpgradePatch(RepositoryFile cluster)
    {
        var field = cluster.Text!.Split('\n').Single(line => line.StartsWith("  version: ", StringComparison.Ordinal));
        var version = Version.Parse(field.Split(' ')[^1].TrimStart('v'));

        // The next etcd patch can have a known bug, which deserves a warning.
        var recommended = cluster == Etcd ? EtcdReleases.Find(new(version.Major, version.Minor, version.Build))!.Latest.Patch : 0;
        var patch = Math.Max(version.Build + 1, recommended);
        return Replace("patch upgrade", cluster, $"{version}\n", $"{version.Major}.{version.Minor}.{patch}\n");
    }

    private static EverydayChange Add(string name, RepositoryFile file, string field) =>
        Replace(name, file, "\nspec:\n", $"\nspec:\n  {field}\n");

    private static EverydayChange Replace(string name, RepositoryFile file, string before, string after)
    {
        Assert.Contains(before, file.Text, StringComparison.Ordinal);
        return new(name, file with { Text = file.Text!.Replace(before, after, StringComparison.Ordinal) });
    }

    private static RepositoryFile WriteServer(string apiVersion, string kind, string program, params string[] fields) =>
        WriteManifest(
            apiVersion,
            kind,
            "main",
            [
                $"version: v{Binaries.FindLatest(program)}",
                "replicas: 2",
                Resources,
                ServerVolume,
                "securityContext: {runAsNonRoot: true, runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534}",
                .. fields,
            ]
        );

    private static RepositoryFile WriteRule(string name, string alert, string expression) =>
        WriteManifest(
            Monitoring,
            "PrometheusRule",
            name,
            $$"""groups: [{name: {{name}}, rules: [{alert: {{alert}}, expr: {{expression}}, for: 10m, labels: {severity: critical} }] }]"""
        );

    private static RepositoryFile WriteMonitor(string name, string label) =>
        WriteManifest(
            Monitoring,
            "ServiceMonitor",
            name,
            $$"""selector: {matchLabels: { {{label}}: 'true'} }""",
            "endpoints: [{port: web}]"
        );

    private static RepositoryFile WriteRoute(string team) =>
        WriteManifest(
            MonitoringAlpha,
            "AlertmanagerConfig",
            team,
            $$"""route: {receiver: on-call, repeatInterval: 4h, matchers: [{name: team, value: {{team}}, matchType: '='}] }""",
            $$"""receivers: [{name: on-call, webhookConfigs: [{url: 'http://127.0.0.1:9202/{{team}}'}] }]"""
        );

    private static RepositoryFile WriteManifest(string apiVersion, string kind, string name, params string[] fields) =>
        new(
            $"{Namespace}/{kind}-{name}.yaml",
            $"apiVersion: {apiVersion}\nkind: {kind}\nmetadata: {{name: {name}, namespace: {Namespace}}}\nspec:\n"
                + string.Concat(fields.Select(field => $"  {field}\n"))
        );
}
