using GitOpsOperator.Drift.Owners;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>
/// Restarts a complete operator after its manifests have become unusable. The operator must report the problem and keep the accepted state.
/// </summary>
[Tier(Tier.Test)]
public sealed class RestartedOperatorTests
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string, string, string> Restarts =>
        new()
        {
            { "suspended", "is the same", "suspended" },
            { "suspended", "has an error", "document-unusable" },
            { "suspended", "is held back", "too-many-clusters-changed" },
            { "suspended", "cannot be read", "document-unread" },
            { "being founded", "has an error", "document-unusable" },
            { "being founded", "is held back", "too-many-clusters-changed" },
            { "being founded", "cannot be read", "" },
        };

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Restarts))]
    public async Task Restart_with_an_unreadable_invalid_or_held_manifest_modifies_no_objects(
        string cluster,
        string document,
        string message
    )
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        world.Commit("stock.yaml", _ => world.Document.Replace("orders", "stock", StringComparison.Ordinal));
        var host = await StartAsync(world, "first");
        await OperatorWorld.UntilAsync(async () => await HasMemberAsync(client), "the first member is started");
        if (cluster == "suspended")
        {
            world.Commit("orders.yaml", text => $"{text}\n  suspend: true\n");
            await OperatorWorld.UntilAsync(
                () => Task.FromResult(Report(host) is { Phase: ClusterPhase.Suspended }),
                "the cluster is suspended"
            );
        }

        await world.StopAfterPollAsync(host);
        var before = await VersionsAsync(client);
        Change(world, document);

        host = await StartAsync(world, "second");
        await OperatorWorld.UntilAsync(() => Task.FromResult(ReportsRule(host, message)), () => $"{Report(host)}");
        await host.Services.GetRequiredService<ClusterSupervisor>().ReconcileNowAsync(Orders);

        Assert.Equal(before, await VersionsAsync(client));
    }

    /// <summary>The node failure that the operator has to repair may also have caused the Git server outage.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Cluster_is_repaired_from_its_accepted_manifest_while_Git_is_unreachable()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var host = await StartAsync(world, "first");
        await OperatorWorld.UntilAsync(async () => await HasMemberAsync(client), "the first member is started");
        await world.StopAfterPollAsync(host);
        Change(world, "cannot be read");
        await client.CoreV1.DeleteNamespacedServiceAsync("orders-peers", "default", cancellationToken: Token);

        host = await StartAsync(world, "second");

        await OperatorWorld.UntilAsync(async () => await HasPeersAsync(client), () => $"the Service is made again: {Report(host)}");
        Assert.Equal(world.Head, Report(host)!.Revision);
        Assert.NotNull(OperatorWorld.State(host).Repositories["platform"].Report.Error);
    }

    private static async Task<bool> HasPeersAsync(Kubernetes client) =>
        (await client.CoreV1.ListNamespacedServiceAsync("default", cancellationToken: Token)).Items.Any(service =>
            service.Metadata.Name == "orders-peers"
        );

    private static void Change(OperatorWorld world, string document)
    {
        switch (document)
        {
            case "has an error":
                world.Commit("orders.yaml", text => $"{text}\n  sise: 3\n");
                break;
            case "is held back":
                world.Commit("stock.yaml", text => text.Replace("size: 3", "size: 5", StringComparison.Ordinal));
                world.Commit("orders.yaml", text =>
                    text.Replace("size: 3", "size: 5", StringComparison.Ordinal)
                        .Replace("suspend: true", "suspend: false", StringComparison.Ordinal)
                );
                break;
            case "cannot be read":
                Directory.Move(world.RepositoryUrl, $"{world.RepositoryUrl}-gone");
                break;
        }
    }

    private static Task<IHost> StartAsync(OperatorWorld world, string name) =>
        world.StartOperatorAsync(name, configure: configuration => configuration.Limits.ClustersChangedAtOnce = 1);

    private static async Task<bool> HasMemberAsync(Kubernetes client) =>
        (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Any(set =>
            set.GetLabel(ObjectLabels.Cluster) == "orders"
        );

    private static ClusterReport? Report(IHost host) => ReportedCluster.Find(OperatorWorld.State(host), Orders)?.Report;

    /// <summary>
    /// Returns whether the report shows the expected problem. If the cluster has another blocker, the manifest's error appears in the
    /// findings.
    /// </summary>
    private static bool ReportsRule(IHost host, string rule) =>
        Report(host) is { } report
        && (
            rule.Length == 0
                ? report.Conditions is not [{ Reason: "NotSeen" }]
                : report.Blocker?.Rule == rule || report.Findings.Any(finding => finding.Contains(": error: ", StringComparison.Ordinal))
        );

    /// <summary>Lists the cluster's objects with their resource versions.</summary>
    private static async Task<string[]> VersionsAsync(Kubernetes client)
    {
        var selector = $"{ObjectLabels.Cluster}=orders";
        IKubernetesObject<V1ObjectMeta>[] objects =
        [
            .. (await client.CoreV1.ListNamespacedConfigMapAsync("default", labelSelector: selector, cancellationToken: Token)).Items,
            .. (await client.CoreV1.ListNamespacedServiceAsync("default", labelSelector: selector, cancellationToken: Token)).Items,
            .. (await client.AppsV1.ListNamespacedStatefulSetAsync("default", labelSelector: selector, cancellationToken: Token)).Items,
        ];
        return [.. objects.Select(item => $"{item.Metadata.Name} {item.Metadata.ResourceVersion}").Order(StringComparer.Ordinal)];
    }
}
