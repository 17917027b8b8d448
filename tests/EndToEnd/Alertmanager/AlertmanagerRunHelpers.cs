namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

/// <summary>Provides helpers for Alertmanager tests, including a webhook receiver that logs every alert that it receives.</summary>
internal static class AlertmanagerRunHelpers
{
    public const string StatusPath = "status/default/alertmanager-main.yaml";
    public const int Members = 3;

    /// <summary>With these intervals, Alertmanager sends a notification after one second and does not repeat it during the test.</summary>
    private const string Intervals = "group_wait: 1s, group_interval: 5s, repeat_interval: 4h";

    public const string Base = $$"""
        route: {receiver: web, {{Intervals}}}
        receivers:
        - name: web
          webhook_configs: [{url: "http://receiver.default.svc:8080", send_resolved: false}]
        """;

    private static readonly JsonNode[] Receiver =
    [
        JsonNode.Parse(
            """
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "receiver", "labels": {"app": "receiver"}},
             "spec": {"containers": [{"name": "receiver", "image": "gitops-sandbox", "args": ["alerts", "--port", "8080"]}]}}
            """
        )!,
        JsonNode.Parse(
            """
            {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "receiver"},
             "spec": {"selector": {"app": "receiver"}, "ports": [{"port": 8080}]}}
            """
        )!,
    ];

    private static readonly string[] Alerts = ["Loud", "Quiet"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="before">The objects to apply before the operator starts.</param>
    public static async Task<PrometheusRun> StartAsync(params IReadOnlyList<object> before)
    {
        var run = await PrometheusRun.StartAsync(Token, before: before);
        foreach (var manifest in Receiver)
        {
            await run.ApplyAsync(manifest, Token);
        }

        await run.ApplyAsync(
            new
            {
                apiVersion = "v1",
                kind = "Secret",
                metadata = new { name = "alertmanager-main" },
                stringData = new Dictionary<string, string> { ["alertmanager.yaml"] = Base },
            },
            Token
        );
        return run;
    }

    public static string WriteAlertmanager(string more = "", int replicas = Members, string? role = null) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata:
              name: main
            spec:
              version: v{{(role is null ? Binaries.FindLatest("alertmanager") : Binaries.Alertmanager(role))}}
              replicas: {{replicas}}
            {{more}}
            """;

    public static Task<string> ConvergedAsync(PrometheusRun run, int members = Members) =>
        run.UntilFileAsync(
            StatusPath,
            $"{members} replicas converged",
            status =>
                status.Contains("phase: Converged", StringComparison.Ordinal)
                && status.Contains($"summary: {members}/{members} ready", StringComparison.Ordinal),
            Token
        );

    /// <summary>Returns one line of the receiver's log for each firing alert that it received.</summary>
    public static async Task<IReadOnlyList<string>> SentAsync(PrometheusRun run) =>
        [
            .. (await run.KubectlAsync(["logs", "receiver"], Token))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Where(line => line.StartsWith("firing", StringComparison.Ordinal)),
        ];

    public static async Task<IReadOnlyList<string>> UidsAsync(PrometheusRun run) =>
        (
            await run.KubectlAsync(
                ["get", "pods", "-l", "app.kubernetes.io/name=alertmanager", "-o", "jsonpath={.items[*].metadata.uid}"],
                Token
            )
        ).Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public static async Task SilenceAsync(PrometheusRun run, int members = Members)
    {
        var silence = JsonSerializer.Serialize(
            new
            {
                matchers = new[]
                {
                    new
                    {
                        name = "alertname",
                        value = "Quiet",
                        isRegex = false,
                        isEqual = true,
                    },
                },
                startsAt = TimeProvider.System.GetUtcNow(),
                endsAt = TimeProvider.System.GetUtcNow().AddHours(1),
                createdBy = "test",
                comment = "stays",
            }
        );
        await PostAsync(run, 0, "silences", silence);
        await run.UntilAsync("the silence at every member", async _ => (await SilencedAsync(run)) == members, Token);
    }

    public static async Task FireAsync(PrometheusRun run, CancellationToken cancellationToken)
    {
        var alerts = JsonSerializer.Serialize(Alerts.Select(name => new { labels = new { alertname = name, @namespace = "default" } }));
        while (!cancellationToken.IsCancellationRequested)
        {
            for (var member = 0; member < Members; member++)
            {
                await PostAsync(run, member, "alerts", alerts);
            }

            await Task.Delay(TimeSpan.FromSeconds(1), CancellationToken.None);
        }
    }

    /// <summary>Posts a request to a member's API. Skips a member that has no pod IP, and ignores failed requests.</summary>
    public static async Task PostAsync(PrometheusRun run, int member, string path, string body)
    {
        if (await run.AddressAsync($"alertmanager-main-{member}", Token) is { } address)
        {
            await run.ExecuteAsync(
                [
                    "sh",
                    "-c",
                    $"curl -s --max-time 5 -H 'Content-Type: application/json' -d '{body}' http://{address}:9093/api/v2/{path} || true",
                ],
                Token
            );
        }
    }

    /// <summary>Counts the members that have an active silence.</summary>
    public static async Task<int> SilencedAsync(PrometheusRun run) =>
        (await GetAsync(run, "silences")).Count(response => response.Contains("\"active\"", StringComparison.Ordinal));

    /// <summary>Returns true if every member has the alert <c>Loud</c>.</summary>
    public static async Task<bool> KnownAsync(PrometheusRun run) =>
        (await GetAsync(run, "alerts")).Count(response => response.Contains("Loud", StringComparison.Ordinal)) == Members;

    public static async Task<IReadOnlyList<string>> GetAsync(PrometheusRun run, string path)
    {
        var responses = new List<string>();
        for (var member = 0; member < Members; member++)
        {
            if (await run.AddressAsync($"alertmanager-main-{member}", Token) is { } address)
            {
                responses.Add(
                    await run.ExecuteAsync(["sh", "-c", $"curl -s --max-time 5 http://{address}:9093/api/v2/{path} || true"], Token)
                );
            }
        }

        return responses;
    }
}
