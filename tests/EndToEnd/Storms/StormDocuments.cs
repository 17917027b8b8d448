namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>The files of <see cref="MonitoringStorm"/>, and the mistakes that people make in them.</summary>
internal static class StormDocuments
{
    public const string Prometheus = "prometheus";
    public const string Alertmanager = "alertmanager";

    /// <summary>The receiver that gets the alerts, as Alertmanager names it.</summary>
    public const string Pager = "default/pager/web";

    /// <summary>A Secret with a certificate and the key of another one. Only a running Alertmanager notices that.</summary>
    public const string MismatchedPair = "mismatched-pair";

    public static readonly IReadOnlyList<(string Name, Func<string, string> Apply)> Typos =
    [
        ("unreadable file", _ => "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 12\n"),
        ("misspelt kind", text => text.Replace("\nmetadata:", "e\nmetadata:", StringComparison.Ordinal)),
        (
            "conflict marker",
            text => text.Replace("\nspec:\n", "\n<<<<<<< HEAD\nspec:\n=======\nspec:\n>>>>>>> theirs\n", StringComparison.Ordinal)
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
        PrometheusDocuments.Prometheus(
            Binaries.Prometheus(Binaries.Newest),
            Replicas(Prometheus),
            $$"""
              query: {maxConcurrency: {{version}}}
              alerting:
                alertmanagers:
                - {name: alertmanager-operated, port: web}
            """
        );

    /// <summary>It has no volumes, so a restarted replica learns from the others alone what was sent.</summary>
    private static string AlertmanagerText(int version) =>
        AlertmanagerScene.Alertmanager($"  alertmanagerConfigSelector: {{}}\n  web: {{getConcurrency: {version}}}", Replicas(Alertmanager));

    private static StormFile Rule(string name, string more, bool isRemovable)
    {
        return new(name, Prometheus, version => Text($"vector({version})"), version => Text($"vector({version}"))
        {
            IsRemovable = isRemovable,
        };

        string Text(string expression) => $"{PrometheusDocuments.Rule(name, expression)}\n{more}";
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

    /// <summary>Route and receiver keep their names in all versions: Alertmanager remembers by these what it has sent.</summary>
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
