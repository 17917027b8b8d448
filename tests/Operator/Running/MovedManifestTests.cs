using GitOpsOperator.Drift.Owners;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>
/// When a manifest moves to another repository, the operator immediately records the new repository on the cluster's objects.
/// </summary>
[Tier(Tier.Test)]
public sealed class MovedManifestTests : IDisposable
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");

    private readonly TestRepository _other = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _other.Dispose();

    [Fact]
    [Tier(Tier.Long)]
    public async Task Moved_cluster_stays_with_its_new_repository_if_the_old_one_becomes_unreadable()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var document = "";
        world.Commit("orders.yaml", text => document = $"{text}\n");
        world.Commit("stock.yaml", _ => document.Replace("orders", "stock", StringComparison.Ordinal));
        _other.Commit("The same cluster", ("orders.yaml", document.Replace("size: 3", "size: 1", StringComparison.Ordinal)));
        var host = await StartAsync("first");
        await OperatorWorld.UntilAsync(async () => await GetRepositoryAsync() == world.RepositoryUrl, "the first member is started");
        Assert.Null(OperatorWorld.State(host).Clusters.Find("other", Orders));

        world.Commit("orders.yaml", _ => "");
        await OperatorWorld.UntilAsync(async () => await GetRepositoryAsync() == _other.FileUrl, "the objects say that it has moved");
        await world.StopOperatorAsync(host);

        Directory.Move(world.RepositoryUrl, world.RepositoryUrl + "-gone");
        host = await StartAsync("second");
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(host).Clusters.Find("other", Orders) is { Phase: not ClusterPhase.Orphaned }),
            "the cluster is managed"
        );

        Task<IHost> StartAsync(string name) => world.StartOperatorAsync(name, configure: configuration =>
            {
                configuration.Repositories.Add(
                    new RepositoryConfiguration
                    {
                        Name = "other",
                        Url = _other.FileUrl,
                        Interval = TimeSpan.FromSeconds(1),
                        WriteBack = false,
                    }
                );
            });

        async Task<string?> GetRepositoryAsync() =>
            (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token))
                .Items.FirstOrDefault(set => set.GetLabel(ObjectLabels.Cluster) == "orders")
                ?.GetAnnotation(ObjectLabels.RepositoryAnnotation);
    }
}
