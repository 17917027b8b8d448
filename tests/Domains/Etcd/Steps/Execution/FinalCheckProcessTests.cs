using GitOpsOperator.Domains.Etcd.Steps.Execution;
using GitOpsOperator.Reconcile.Decisions.Steps;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>Tests that a step stops if its preconditions fail between the observation and the change.</summary>
[Tier(Tier.Long)]
public sealed class FinalCheckProcessTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Member_is_not_restarted_if_the_watch_missed_the_deletion_of_its_PVC()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        var live = await world.ObserveAsync();
        var version = world.Desired(1).Spec.Version;
        var restart = new EtcdStep.UpdateMember(0, version, version, IsIrreversible: false);
        var executor = CreateExecutor(world, new() { Freshness = TimeSpan.FromMinutes(5) }, TimeProvider.System);
        var api = world.Client.CoreV1;
        await world.StopWatchingAsync();
        await api.DeleteNamespacedPersistentVolumeClaimAsync(OneMemberWorld.Names.GetClaimName(0), "default", cancellationToken: Token);

        var outcome = await executor.ExecuteAsync(world.Desired(1), live, TimeProvider.System.GetTimestamp(), restart, Token);

        Assert.Equal($"PVC {OneMemberWorld.Names.GetClaimName(0)} has been deleted", Assert.IsType<StepOutcome.NotYet>(outcome).Reason);
        var pod = await api.ReadNamespacedPodAsync(OneMemberWorld.Names.GetPodName(0), "default", cancellationToken: Token);
        Assert.Null(pod.Metadata.DeletionTimestamp);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Learner_that_no_longer_responds_is_not_promoted()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.AddLearner(1)));
        var learner = (await world.ObserveAsync()).UnknownEntries.Single();
        using var calls = new EtcdCalls();

        var outcome = await world.ExecuteAsync(new EtcdStep.PromoteLearner(1, learner.Id));

        Assert.Equal(0, calls.Of("MemberPromote"));
        Assert.Equal("orders-1 is not responding", Assert.IsType<StepOutcome.NotYet>(outcome).Reason);
    }

    [Theory]
    [InlineData(1, false, "orders-1 is not responding")]
    [InlineData(0, true, "the etcd leader has changed")]
    public async Task Defragmentation_is_postponed_after_a_voter_failure_or_an_election(int index, bool hadOtherLeader, string reason)
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        var live = await world.ObserveAsync();
        var seed = live.Members.Single();
        var status = MemberHealth.GetStatus(seed)!;

        // Only index 0 has an address that responds.
        var observed = seed with
        {
            Index = index,
            Endpoint = new EndpointLive.Reachable(hadOtherLeader ? status with { LeaderId = status.LeaderId + 1 } : status),
        };
        live = live with { Members = [seed, observed], MaintenanceDueAt = DateTimeOffset.UnixEpoch };
        using var calls = new EtcdCalls();

        var outcome = await world.ExecuteAsync(new EtcdStep.Defragment(0), live);

        Assert.Equal(0, calls.Of("Defragment"));
        Assert.Equal(reason, Assert.IsType<StepOutcome.NotYet>(outcome).Reason);
        var stored = await world.Client.CoreV1.ReadNamespacedConfigMapAsync(
            OneMemberWorld.Names.Record,
            "default",
            cancellationToken: Token
        );
        Assert.True(EtcdRecordJson.Read(stored).Record is { Defragmenting: null, Defragmented: null });
    }

    /// <summary>The clock advances at every reading, so the observation passes only the first check of its age.</summary>
    [Fact]
    public async Task Slow_API_server_does_not_prevent_defragmentation()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        var live = await world.ObserveAsync();
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromSeconds(4) };
        var executor = CreateExecutor(world, new(), time);
        using var calls = new EtcdCalls();

        var outcome = await executor.ExecuteAsync(world.Desired(1), live, time.GetTimestamp(), new EtcdStep.Defragment(0), Token);

        Assert.IsType<StepOutcome.Done>(outcome);
        Assert.Equal(1, calls.Of("Defragment"));
    }

    private static EtcdExecutor CreateExecutor(OneMemberWorld world, EtcdExecutorOptions options, TimeProvider time) =>
        new(world.Client, world.View, world.Endpoints, options, time);
}
