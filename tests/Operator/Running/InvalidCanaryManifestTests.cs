using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>Tests a change to all clusters in which the canary's manifest contains a typo.</summary>
[Tier(Tier.Test)]
public sealed class InvalidCanaryManifestTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The wave's pattern includes the default namespace, which commands also accept.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Invalid_canary_manifest_blocks_later_waves()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        world.Commit("stock.yaml", _ => world.Document.Replace("orders", "stock", StringComparison.Ordinal));
        var host = await world.StartOperatorAsync("operator", configure: configuration =>
            configuration.Repositories.Single().Waves = [
                new WaveConfiguration { Name = "canary", Clusters = ["etcd/default/orders", "etcd/default/oders"] },
            ]
        );
        await OperatorWorld.UntilAsync(async () => await AcceptedAsync(client, "stock") is not null, "both clusters are begun");
        await FollowedAsync(world, host);
        Assert.Contains(OperatorWorld.State(host).Repositories["platform"].Report.Findings, finding =>
            finding.Rule == "pattern-without-cluster" && finding.Message.Contains("'etcd/default/oders'", StringComparison.Ordinal)
        );

        world.Commit("stock.yaml", text => text.Replace("size: 3", "size: 5", StringComparison.Ordinal));
        await FollowedAsync(world, host);
        await OperatorWorld.UntilAsync(async () => await AcceptedAsync(client, "stock") == 5, "alone it waits for no wave");

        world.Commit("orders.yaml", text => text.Replace("size: 3", "sizee: 5", StringComparison.Ordinal));
        world.Commit("stock.yaml", text => text.Replace("size: 5", "size: 7", StringComparison.Ordinal));
        await FollowedAsync(world, host);

        var rollout = OperatorWorld.State(host).Repositories["platform"].Report.Rollout;
        Assert.Equal(["canary", "rest"], rollout!.Waves.Select(wave => wave.Name));
        Assert.Equal(5, await AcceptedAsync(client, "stock"));
    }

    private static Task FollowedAsync(OperatorWorld world, IHost host) =>
        OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(host).Repositories["platform"].Applied?.Revision == world.Head),
            "the commit is followed"
        );

    /// <summary>Returns the accepted size from the cluster's record, or null if no spec has been accepted yet.</summary>
    private static async Task<int?> AcceptedAsync(Kubernetes client, string cluster)
    {
        var maps = await client.CoreV1.ListNamespacedConfigMapAsync("default", cancellationToken: Token);
        var record = maps.Items.FirstOrDefault(map => map.Metadata.Name == $"{cluster}-record");
        using var json = record is null ? null : System.Text.Json.JsonDocument.Parse(record.Data["record.json"]);
        return json?.RootElement.GetProperty("Record").TryGetProperty("Accepted", out var accepted) == true
            ? accepted.GetProperty("Spec").GetProperty("Size").GetInt32()
            : null;
    }
}
