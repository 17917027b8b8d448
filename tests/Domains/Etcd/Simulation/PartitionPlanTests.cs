using GitOpsOperator.Domains.Etcd.Live.Timers;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>A partition and an election look the same in a single observation. Only their duration distinguishes them.</summary>
public sealed class PartitionPlanTests
{
    [Fact]
    [Tier(Tier.Long)]
    public void Plan_of_a_new_process_does_not_mistake_a_partition_for_an_election()
    {
        using var day = new SimulatedScenario(seed: 1);
        day.Commit(Manifest("3.5.30"));
        day.Rest(900);
        day.Commit(Manifest("3.5.33"));
        for (var round = 0; round < 900 && !day.Etcd.Running.Any(member => member.Version == "3.5.33"); round++)
        {
            day.Advance();
        }

        day.Etcd.Cut(0, 1);
        day.Etcd.Cut(1, 0);
        day.Rest(900);
        Assert.Equal("quorum-lost", day.Report?.Blocker?.Rule);
        Assert.IsType<EtcdIntent.Update>(day.Kubernetes.Record?.Intent);

        day.Forget();

        Assert.Null(day.Plan());
    }

    /// <summary>etcd 3.4 disables pre-vote by default, so a partitioned member raises its term at every failed election.</summary>
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void New_term_restarts_the_settle_time_only_if_it_has_a_leader(bool hasLeader, bool isSettled)
    {
        var (time, timer, settle) = (new FakeTimeProvider(), new SettleTimer(), TimeSpan.FromSeconds(10));
        var live = hasLeader
            ? EtcdTestStates.Running(2)
            : EtcdModel.WithoutMembership(EtcdModel.WithLeaderId(EtcdTestStates.Running(2), leaderId: 0));
        var status = MemberHealth.GetStatus(live.Members[0])!;
        var raised = new EndpointLive.Reachable(status with { RaftTerm = status.RaftTerm + 1 });

        Assert.Equal(settle, timer.TrackTimeUntilSettled(live, settle, time));
        time.Advance(settle);

        Assert.Equal(
            isSettled,
            timer.TrackTimeUntilSettled(live.With(0, member => member with { Endpoint = raised }), settle, time) is null
        );
    }

    private static string Manifest(string version) =>
        $$$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec: {size: 2, version: {{{version}}}, storage: {size: 1Gi}}
            """;
}
