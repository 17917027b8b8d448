using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.OperatorKit.Deploy;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.Cli.Tests.Offline.ValidateSelectionTests;

namespace GitOpsOperator.Cli.Tests.Planning;

/// <summary>Plans and applies changes to a Prometheus that has no replicas, and therefore converges without a kubelet.</summary>
[Tier(Tier.Test)]
public sealed class ServerPlanTests
{
    private const string AlertingSpec =
        "replicas: 0, ruleSelector: {}, alerting: {alertmanagers: [{name: pager, namespace: default, port: web}]}";

    private const string Follower = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, annotations: {gitops-operator.dev/spec-from: Cluster}}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Misspelled_key_needs_the_same_approval_in_the_plan_and_after_a_restart()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => Manifest("Prometheus", AlertingSpec));
        var host = await StartAsync(world);
        await WaitAsync(world, host, report => report.Phase == ClusterPhase.Converged);
        await world.StopAfterPollAsync(host);

        var rule = Manifest("PrometheusRule", "groups: [{name: a, rules: [{alert: Down, expr: up == 0}]}]");
        world.Commit("orders.yaml", text => text.Replace("alerting", "alerts") + rule);
        var (code, plan) = await PlanAsync(world, world.Repository);

        Assert.True(code == 4, plan);
        host = await StartAsync(world);
        await WaitAsync(world, host, report => report.Blocker?.Approval is not null);
        await world.StopAfterPollAsync(host);
        host = await StartAsync(world);
        var digest = (await WaitAsync(world, host, report => report.Blocker?.Approval is not null)).Blocker!.Approval!;
        Assert.Contains(digest, plan);
        Assert.True(await SendsAlertsAsync(world));

        world.Commit("orders.yaml", _ =>
            Manifest("Prometheus", AlertingSpec.Replace("alerting", "alerts"))
                .Replace("name: main", $"name: main, annotations: {{gitops-operator.dev/approve: '{digest}'}}")
        );
        await WaitAsync(world, host, report => report.Phase == ClusterPhase.Converged);
        Assert.False(await SendsAlertsAsync(world));
    }

    [Fact]
    public async Task Misspelled_key_fails_the_review_and_stops_at_the_canary()
    {
        await using var world = await OperatorWorld.StartAsync();
        var server = Manifest("Prometheus", AlertingSpec);
        world.Commit("orders.yaml", _ => server + server.Replace("name: main", "name: canary"));
        var host = await StartAsync(world, new WaveConfiguration { Name = "canary", Clusters = ["*/canary"] });
        await WaitAsync(world, host, report => report.Phase == ClusterPhase.Converged);
        await WaitAsync(world, host, report => report.Phase == ClusterPhase.Converged, "canary");
        await world.StopAfterPollAsync(host);
        var baseCommit = world.Head;
        world.Commit("orders.yaml", text => text.Replace("alerting", "alerts"));

        // The review needs the commit on a branch that is not merged yet.
        using var remote = new LibGit2Sharp.Repository(world.RepositoryUrl);
        remote.Refs.Add("refs/heads/typo", world.Head);
        remote.Refs.UpdateTarget("refs/heads/main", baseCommit);
        var (code, review) = await PlanAsync(world, "--revision", "typo");
        remote.Refs.UpdateTarget("refs/heads/main", remote.Branches["typo"].Tip.Sha);
        host = await StartAsync(world, new WaveConfiguration { Name = "canary", Clusters = ["*/canary"] });
        var canary = await WaitAsync(world, host, report => report.Blocker?.Approval is not null, "canary");

        Assert.True(code == 4, review);
        Assert.Contains(canary.Blocker!.Approval!, review);
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(FindReport(host, "main")?.Blocker?.Rule == "wave-not-begun"),
            () => $"the next wave is held: {FindReport(host, "main")}"
        );
        Assert.True(await SendsAlertsAsync(world));
    }

    [Fact]
    public async Task Unpaused_chart_object_is_a_warning_in_the_status()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => Follower);
        await ApplyAsync(world, $"{MonitoringCrds.Of("Prometheus", "prometheuses")}");
        await ApplyAsync(world, Manifest("Prometheus", "replicas: 0, paused: true"));
        var host = await StartAsync(world);
        Assert.False(HasWarning(await WaitAsync(world, host, report => report.Phase == ClusterPhase.Converged)));

        await ApplyAsync(world, Manifest("Prometheus", "replicas: 0, paused: false"));

        await WaitAsync(world, host, HasWarning);

        static bool HasWarning(ClusterReport report) =>
            report.Findings.Any(line => line.Contains("stack-values.yaml", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Chart_output_replaces_the_live_objects()
    {
        const string Spec = "replicas: 0, podMonitorSelector: {}, additionalAlertRelabelConfigs: {name: relabel, key: rules}";
        var rules = Convert.ToBase64String("- {action: labeldrop, regex: a}"u8);
        var secret = $"apiVersion: v1\nkind: Secret\nmetadata: {{name: relabel}}\ndata: {{rules: {rules}}}\n---\n";
        var slowMonitor = Manifest("PodMonitor", "selector: {}, podMetricsEndpoints: [{port: web, scrapeTimeout: 5m}]");
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => Follower);
        await ApplyAsync(world, $"{MonitoringCrds.Of("PodMonitor")}");
        await ApplyAsync(world, slowMonitor);

        var dashboard =
            $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: large}}\ndata: {{a: '{{{{ pod }}}} {new string('a', 200_000)}'}}\n";
        var validChart = Manifest("Prometheus", $"{Spec}, paused: true") + secret + slowMonitor.Replace("5m", "5s") + dashboard;
        var (code, plan) = await PlanAsync(world, world.Repository, "--chart-output", world.Write("chart.yaml", validChart));

        Assert.True(code == 1, plan);
        Assert.DoesNotContain("unreadable", plan);
        Assert.DoesNotContain("stack-values.yaml", plan);

        var invalidChart = Manifest("Prometheus", Spec) + secret + slowMonitor.Replace("5m", "7m");
        (code, plan) = await PlanAsync(world, world.Repository, "--chart-output", world.Write("chart.yaml", invalidChart));

        Assert.True(code == 4, plan);
        Assert.Contains("scrapeTimeout: 7m", plan);
        Assert.Contains("stack-values.yaml", plan);
    }

    private static async Task ApplyAsync(OperatorWorld world, string objects) =>
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "--server-side", "-f", world.Write("live.yaml", objects));

    private static Task<IHost> StartAsync(OperatorWorld world, params WaveConfiguration[] waves) =>
        world.StartOperatorAsync("operator", configure: configuration =>
        {
            configuration.Repositories[0].Waves = waves;
            configuration.Timing.Resync = TimeSpan.FromSeconds(2);
            configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single().Enabled = true;
        });

    private static async Task<ClusterReport> WaitAsync(
        OperatorWorld world,
        IHost host,
        Func<ClusterReport, bool> isExpected,
        string name = "main"
    )
    {
        ClusterReport? report = null;
        await OperatorWorld.UntilAsync(
            () =>
            {
                report = FindReport(host, name);
                return Task.FromResult(report is not null && report.Revision == world.Head && isExpected(report));
            },
            () => $"the report is as expected: {report}"
        );
        return report!;
    }

    private static ClusterReport? FindReport(IHost host, string name) =>
        OperatorWorld.State(host).Clusters.Find("platform", new("prometheus", "default", name));

    private static async Task<bool> SendsAlertsAsync(OperatorWorld world)
    {
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var secret = await client.CoreV1.ReadNamespacedSecretAsync("prometheus-main", "default", cancellationToken: Token);
        return secret.Data.Values.Any(content => content.AsSpan().IndexOf("pager"u8) >= 0);
    }

    private static async Task<(int Code, string Text)> PlanAsync(OperatorWorld world, params string[] flags)
    {
        var config = world.Write(
            "config.yaml",
            $"kubeconfig: {world.Kubeconfig}\nprometheus: {{enabled: true, objectsFromCluster: true}}\n"
                + $"repositories: [{{name: platform, url: {world.RepositoryUrl}, writeBack: false}}]\n"
        );
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync(
            ["plan", "--config", config, "--operator", "default/default", "--server", LoopbackPorts.RefusingUrl, .. flags],
            Modules.Create,
            new() { Output = output, Error = output }
        );
        return (code, output.ToString());
    }
}
