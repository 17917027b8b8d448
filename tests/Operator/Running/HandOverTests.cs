namespace GitOpsOperator.Operator.Tests.Running;

[Tier(Tier.Test)]
public sealed class HandOverTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stopped_leader_releases_its_Lease_and_the_standby_takes_over()
    {
        await using var world = await OperatorWorld.StartAsync();
        var first = await world.StartOperatorAsync("first");
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(first).Leadership.IsLeader),
            "the first replica holds the lease"
        );
        var second = await world.StartOperatorAsync("second");
        await OperatorWorld.UntilReadyAsync(second);
        Assert.False(OperatorWorld.State(second).Leadership.IsLeader);

        // Stop the leader while it is writing the cluster's record and first objects.
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await OperatorWorld.UntilAsync(
            async () =>
                (await client.CoreV1.ListNamespacedConfigMapAsync("default", cancellationToken: Token)).Items.Any(item =>
                    item.Metadata.Name == "orders-record"
                ),
            "the first replica works on the cluster"
        );

        var before = OperatorWorld.State(first).Leadership;
        var after = OperatorWorld.State(second).Leadership;
        var leases = await client.CoordinationV1.ListNamespacedLeaseAsync("default", cancellationToken: Token);
        var stopped = world.StopOperatorAsync(first);
        await OperatorWorld.UntilAsync(
            () =>
            {
                Assert.False(before.IsLeader && after.IsLeader, "both hold the lease");
                return Task.FromResult(after.IsLeader);
            },
            "the second replica holds the lease"
        );
        await stopped;

        // An empty holder proves that the Lease was released. An expired Lease keeps its previous holder until another replica acquires it.
        await using var changes = client
            .CoordinationV1.WatchListNamespacedLeaseAsync(
                "default",
                resourceVersion: leases.Metadata.ResourceVersion,
                cancellationToken: Token
            )
            .GetAsyncEnumerator(Token);
        var holder = Assert.Single(leases.Items).Spec.HolderIdentity;
        for (var next = holder; next == holder; next = changes.Current.Item2.Spec.HolderIdentity)
        {
            Assert.True(await changes.MoveNextAsync());
        }

        Assert.Equal("", changes.Current.Item2.Spec.HolderIdentity ?? "");

        // The second replica continues the change that the first replica started.
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count > 0,
            "the first member is started"
        );
    }
}
