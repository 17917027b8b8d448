using GitOpsOperator.Domains.Alertmanager;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.OperatorKit.Tools;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>Restarts a complete operator while its repository is unreadable.</summary>
[Tier(Tier.Long)]
public sealed class RestartWithoutGitTests
{
    private const string Summary = "status/README.md";
    private const string Banner = "**Cannot sync the repository:**";

    /// <summary>These servers have no replicas, so they converge even though the test environment runs no pods.</summary>
    private const string Monitoring = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main}
        spec: {replicas: 0, ruleSelector: {}}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main}
        spec: {replicas: 0, alertmanagerConfigSelector: {}}
        """;

    private const string Parts = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: watchdog}
        spec: {groups: [{name: a, rules: [{alert: Watchdog, expr: vector(1)}]}]}
        ---
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata: {name: pager}
        spec: {route: {receiver: web}, receivers: [{name: web, webhookConfigs: [{url: "http://pager.example"}]}]}
        """;

    private static readonly string[] Services = ["alertmanager-operated", "prometheus-operated"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Prometheus_and_Alertmanager_are_repaired_and_keep_their_rules_and_receivers()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        world.Commit("orders.yaml", _ => "");
        world.Commit("parts.yaml", _ => Parts);
        world.Commit("main.yaml", _ => Monitoring);
        var host = await world.StartOperatorAsync("first", configure: EnableMonitoring);
        await UntilAsync(() => Reports().Count(report => report is { Phase: ClusterPhase.Converged, Skipped.IsEmpty: true }) == 2);
        await world.StopAfterPollAsync(host);
        var before = await ListVersionsAsync(client);
        Assert.Contains(before, item => item.Contains("rulefiles", StringComparison.Ordinal));
        Directory.Move(world.RepositoryUrl, $"{world.RepositoryUrl}-gone");
        foreach (var service in Services)
        {
            await client.CoreV1.DeleteNamespacedServiceAsync(service, "default", cancellationToken: Token);
        }

        host = await world.StartOperatorAsync("second", configure: EnableMonitoring);

        await UntilAsync(() => Reports().Count(report => report.Blocker?.Rule == "document-unread" && report.Revision == world.Head) == 2);
        foreach (var report in Reports())
        {
            await host.Services.GetRequiredService<ClusterSupervisor>().ReconcileNowAsync(report.Cluster);
        }

        var services = await client.CoreV1.ListNamespacedServiceAsync("default", cancellationToken: Token);
        Assert.Empty(Services.Except(services.Items.Select(service => service.Name())));
        Assert.Equal(before, await ListVersionsAsync(client));

        IEnumerable<ClusterReport> Reports() => OperatorWorld.State(host).Clusters.All;

        Task UntilAsync(Func<bool> holds) =>
            OperatorWorld.UntilAsync(
                () => Task.FromResult(holds()),
                () =>
                    string.Join(
                        '\n',
                        Reports().Select(report => $"{report.Cluster} {report.Phase} {report.Activity} {string.Concat(report.Findings)}")
                    )
            );
    }

    [Fact]
    public async Task Paused_server_stays_paused_if_its_manifest_is_unreadable_after_a_restart()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => "");
        world.Commit("main.yaml", _ => Monitoring);
        var host = await world.StartOperatorAsync("first", writeBack: true, configure: EnableMonitoring);
        await UntilBothAsync(report => report.Phase == ClusterPhase.Converged);
        world.Commit("main.yaml", _ => Monitoring.Replace("replicas: 0", "replicas: 0, paused: true", StringComparison.Ordinal));
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(world.StatusFile(Summary)?.Split("| Suspended |").Length == 3),
            () => $"{world.StatusFile(Summary)}"
        );
        await world.StopOperatorAsync(host);
        world.Commit("main.yaml", _ => Monitoring.Replace("replicas: 0", "replicas: none, paused: true", StringComparison.Ordinal));

        host = await world.StartOperatorAsync("second", writeBack: true, configure: EnableMonitoring);

        await UntilBothAsync(report => report.Conditions.Any(condition => condition is { Type: "Accepted", Status: false }));
        Assert.All(OperatorWorld.State(host).Clusters.All, report => Assert.Equal(ClusterPhase.Suspended, report.Phase));

        Task UntilBothAsync(Func<ClusterReport, bool> holds) =>
            OperatorWorld.UntilAsync(
                () => Task.FromResult(OperatorWorld.State(host).Clusters.All.Count(holds) == 2),
                () => string.Join('\n', OperatorWorld.State(host).Clusters.All.SelectMany(report => report.Conditions))
            );
    }

    [Fact]
    public async Task Status_branch_reports_a_missing_ref_and_keeps_the_cluster_files()
    {
        const string Orders = "status/default/orders.yaml";
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("first", writeBack: true);
        await UntilAsync(Orders, text => text.Contains("\nuid: ", StringComparison.Ordinal));
        await world.StopOperatorAsync(host);
        var before = world.StatusFile(Orders);

        host = await world.StartOperatorAsync("second", writeBack: true, configure: configuration =>
            configuration.Repositories[0].Ref = "refs/heads/master"
        );

        await UntilAsync(Summary, text => text.Contains(Banner, StringComparison.Ordinal));
        Assert.Matches(@"(?s)refs/heads/master.*\| \[etcd/orders\]", world.StatusFile(Summary));
        Assert.Equal(before, world.StatusFile(Orders));
        using (var remote = new LibGit2Sharp.Repository(world.RepositoryUrl))
        {
            var message = remote.Branches["gitops-status/default"].Tip.Message;
            Assert.Contains($"\nSource-Commit: {world.Head}\n", message, StringComparison.Ordinal);
        }

        await world.StopOperatorAsync(host);
        await world.StartOperatorAsync("third", writeBack: true);
        await UntilAsync(Summary, text => !text.Contains("**", StringComparison.Ordinal));

        Task UntilAsync(string file, Func<string, bool> holds) =>
            OperatorWorld.UntilAsync(
                () => Task.FromResult(world.StatusFile(file) is { } text && holds(text)),
                () => $"{world.StatusFile(file)}"
            );
    }

    private static void EnableMonitoring(OperatorConfiguration configuration)
    {
        var options = configuration.Modules.Select(module => module.Options?.Values).ToList();
        var prometheus = options.OfType<PrometheusOptions>().Single();
        prometheus.Enabled = true;
        prometheus.Promtool = Promtool.Versions;
        var alertmanager = options.OfType<AlertmanagerOptions>().Single();
        alertmanager.Enabled = true;
        alertmanager.Amtool = Path.Combine(Binaries.Folder, "alertmanager");
    }

    /// <summary>Lists the StatefulSets, ConfigMaps and Secrets of the servers, with their resource versions.</summary>
    private static async Task<string[]> ListVersionsAsync(Kubernetes client)
    {
        var selector = $"{ObjectLabels.Cluster}=main";
        IKubernetesObject<V1ObjectMeta>[] objects =
        [
            .. (await client.CoreV1.ListNamespacedConfigMapAsync("default", labelSelector: selector, cancellationToken: Token)).Items,
            .. (await client.CoreV1.ListNamespacedSecretAsync("default", labelSelector: selector, cancellationToken: Token)).Items,
            .. (await client.AppsV1.ListNamespacedStatefulSetAsync("default", labelSelector: selector, cancellationToken: Token)).Items,
        ];
        return [.. objects.Select(item => $"{item.Name()} {item.ResourceVersion()}").Order(StringComparer.Ordinal)];
    }
}
