using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.EndToEnd.Tests.Prometheus;

namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>Provides the manifests for <see cref="MonitoringStorm"/>, and typical mistakes to introduce into them.</summary>
internal static class StormManifests
{
    public const string Prometheus = "prometheus";
    public const string Alertmanager = "alertmanager";

    /// <summary>The name of the receiver for the storm's alerts, as it appears in the generated Alertmanager configuration.</summary>
    public const string Pager = "default/pager/web";

    /// <summary>The name of a Secret whose certificate and key do not match. Only a running Alertmanager detects the mismatch.</summary>
    public const string MismatchedPair = "mismatched-pair";

    public static readonly IReadOnlyList<(string Name, Func<string, string> Apply)> Typos =
    [
        ("unreadable file", _ => "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 12\n"),
        ("misspelt kind", text => text.Replace("\nmetadata:", "e\nmetadata:", StringComparison.Ordinal)),
        ("conflict marker", text =>
            text.Replace("\nspec:\n", "\n<<<<<<< HEAD\nspec:\n=======\nspec:\n>>>>>>> theirs\n", StringComparison.Ordinal)
        ),
    ];

    public static int Replicas(string server) => server == Prometheus ? 2 : 3;

    public static IReadOnlyList<StormFile> Files() =>
        [
            new(Alertmanager, Alertmanager, AlertmanagerText, version => $"{AlertmanagerText(version)}\n  retention: soon"),
            Receiver("pager", StormAlerts.Name, isRemovable: false),
            Receiver("team", "Never", isRemovable: true),
            new(Prometheus, Prometheus, PrometheusText, version => $"{PrometheusText(version)}\n  queryLogFile: /proc/query.log"),
            Rule("ticks", StormAlerts.Rules, isRemovable: false),
            Rule("sums", "", isRemovable: true),
            Monitor("shop"),
            Monitor("mail"),
        ];

    private static string PrometheusText(int version) =>
        PrometheusManifests.WritePrometheus(
            Binaries.Prometheus(Binaries.Newest),
            Replicas(Prometheus),
            $$"""
              query: {maxConcurrency: {{version}}}
              alerting:
                alertmanagers:
                - {name: alertmanager-operated, port: web}
            """
        );

    /// <summary>The Alertmanager has no volumes, so a restarted replica can recover the notification log only from its peers.</summary>
    private static string AlertmanagerText(int version) =>
        AlertmanagerRunHelpers.WriteAlertmanager(
            $"  alertmanagerConfigSelector: {{}}\n  web: {{getConcurrency: {version}}}",
            Replicas(Alertmanager)
        );

    private static StormFile Rule(string name, string more, bool isRemovable)
    {
        return new(name, Prometheus, version => Text($"vector({version})"), version => Text($"vector({version}"))
        {
            IsRemovable = isRemovable,
        };

        string Text(string expression) => $"{PrometheusManifests.Rule(name, expression)}\n{more}";
    }

    private static StormFile Monitor(string name)
    {
        return new(name, Prometheus, Text, version => $"{Text(version)}\n    relabelings: [{{action: labeldrop, regex: \"(\"}}]")
        {
            IsRemovable = true,
        };

        string Text(int version) =>
            $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: ServiceMonitor
                metadata:
                  name: {{name}}
                spec:
                  sampleLimit: {{version}}
                  selector:
                    matchLabels: {app: {{name}}}
                  endpoints:
                  - port: web
                """;
    }

    /// <summary>
    /// The route and the receiver keep their names in all versions, because Alertmanager uses these names as keys in its notification log.
    /// </summary>
    private static StormFile Receiver(string name, string alert, bool isRemovable)
    {
        const string tls = $$"""
                  httpConfig:
                    tlsConfig:
                      cert:
                        secret: {name: {{MismatchedPair}}, key: tls.crt}
                      keySecret: {name: {{MismatchedPair}}, key: tls.key}
            """;
        return new(
            name,
            Alertmanager,
            version => Text(version, alert),
            version => Text(version, "("),
            version => $"{Text(version, alert)}\n{tls}"
        )
        {
            IsRemovable = isRemovable,
        };

        string Text(int version, string pattern) =>
            $$"""
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: AlertmanagerConfig
                metadata:
                  name: {{name}}
                spec:
                  route:
                    receiver: web
                    groupBy: ["..."]
                    groupWait: 1s
                    matchers:
                    - {name: alertname, value: "{{pattern}}", matchType: "=~"}
                  receivers:
                  - name: web
                    webhookConfigs:
                    - url: http://receiver.default.svc:8080
                      sendResolved: false
                      maxAlerts: {{version}}
                """;
    }
}
