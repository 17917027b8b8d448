using GitOpsOperator.Operator.Outputs.Http;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.Outputs.Http;

/// <summary>
/// A Deployment rollout completes when its replicas are ready. A command that runs right after the rollout must find an active replica.
/// </summary>
public sealed class LeadershipCheckTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Replica_is_ready_once_it_has_seen_a_leader()
    {
        var leadership = new LeadershipState("one", TimeSpan.FromSeconds(10), _time);
        Assert.Equal(HealthStatus.Unhealthy, await StatusAsync(leadership));

        leadership.SetOtherHolder("another");
        Assert.Equal(HealthStatus.Healthy, await StatusAsync(leadership));
    }

    [Fact]
    public async Task Leader_stays_ready_after_losing_the_API_server()
    {
        var leadership = new LeadershipState("one", TimeSpan.FromSeconds(10), _time);
        leadership.RecordRenewal(_time.GetTimestamp());
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.False(leadership.IsLeader);
        Assert.Equal(HealthStatus.Healthy, await StatusAsync(leadership));
    }

    [Fact]
    public async Task Replica_with_two_Leases_is_ready_only_after_seeing_a_holder_of_each()
    {
        var beside = new LeadershipState("one", TimeSpan.FromSeconds(10), _time);
        var leadership = new LeadershipState("one", TimeSpan.FromSeconds(10), _time) { SharedLeaseState = beside };
        leadership.RecordRenewal(_time.GetTimestamp());
        Assert.Equal(HealthStatus.Unhealthy, await StatusAsync(leadership));

        beside.SetOtherHolder("another");
        Assert.Equal(HealthStatus.Healthy, await StatusAsync(leadership));
    }

    private static async Task<HealthStatus> StatusAsync(LeadershipState leadership) =>
        (await new LeadershipCheck(new(leadership, new([]))).CheckHealthAsync(new())).Status;
}
