using GitOpsOperator.OperatorKit.Applied;

namespace GitOpsOperator.Operator.Tests.Applied;

/// <summary>The operator reports the content that it cannot read, and stops no cluster because of it.</summary>
[Tier(Tier.Long)]
public sealed class AppliedDamageTests
{
    [Theory]
    [InlineData("""{\"enabledAt\":null}""")]
    [InlineData("[")]
    public async Task Damaged_record_of_a_deleted_object_is_reported_and_keeps_the_loop(string json)
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync();
        await world.CreateClusterAsync("carts");
        await world.StopAsync();
        await world.KubectlAsync(
            "patch",
            "configmap/etcd-carts-applied",
            "--type=merge",
            "-p",
            $$"""{"data": {"record.json": "{{json}}"} }"""
        );
        await world.KubectlAsync("delete", "etcdcluster/carts");

        await world.StartAsync();

        await world.WaitForHoldAsync("carts", "ConfigMap etcd-carts-applied");
        await world.CreateClusterAsync("other");
        Assert.NotNull(await world.FindWorkloadAsync("carts"));
    }

    [Fact]
    public async Task Stale_cache_is_an_error_of_the_source()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(configure: configuration => configuration.Timing.Staleness = TimeSpan.FromSeconds(5));
        await world.CreateClusterAsync("carts");

        await world.Git.Api.DisposeAsync();

        await OperatorWorld.UntilAsync(
            () =>
                Task.FromResult(
                    world.State.Repositories[AppliedSource.Name].Report.Error?.Contains("cannot watch", StringComparison.Ordinal) == true
                ),
            "the source reports its stale cache"
        );
    }
}
