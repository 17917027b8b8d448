using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class FailoverTimingTests
{
    private static readonly ValkeyLive Healthy = Converge(Desire());

    private readonly ValkeyTimers _timers = new(new ManualClock(), TimeSpan.Zero, gracePeriod: TimeSpan.FromMinutes(1));

    [Theory]
    [InlineData(3, 5, "1", "2")]
    [InlineData(5, 6, "2", "2")]
    [InlineData(7, 8, "4", "2")]
    [InlineData(10, 11, "5", "4")]
    [InlineData(30, 31, "5", "4")]
    public void Silent_primary_is_replaced_only_after_its_fence_has_closed(int after, int silence, string lag, string hz)
    {
        var desired = Desire($"failover: {{after: {after}s}}");
        var live = Converge(desired, Healthy);
        _timers.AddTimedFacts(live);

        Assert.All(live.Members, member => Assert.Equal(lag, member.Server!.Settings!.FindValue("min-replicas-max-lag")));
        Assert.Equal(hz, live.Primary.Server!.Settings!.FindValue("hz"));
        Assert.Equal($"{lag}000", live.Primary.Server!.Settings!.FindValue("busy-reply-threshold"));
        Assert.False(FailsOver(desired, Silence(live, silence - 1)));
        Assert.True(FailsOver(desired, Silence(live, silence)));
    }

    [Theory]
    [InlineData(true, 11)]
    [InlineData(false, 9)]
    public void Shorter_delay_applies_only_once_the_primary_has_reported_the_shorter_fence(bool hasObservedPrimary, int silence)
    {
        var desired = Desire("failover: {after: 3s}");
        var live = Converge(desired).WithServer(0, server => server with { Settings = Healthy.Record!.Settings });
        _timers.AddTimedFacts(hasObservedPrimary ? live : Silence(live, 0));

        Assert.False(FailsOver(desired, Silence(live, silence - 1)));
        Assert.True(FailsOver(desired, Silence(live, silence)));
    }

    [Fact]
    public void Only_a_new_leader_trusts_replicas_that_cannot_connect_to_an_unready_primary()
    {
        var unready = Healthy.WithMember(0, member => member with { Pod = member.Pod! with { IsReady = false } });

        Assert.False(FailsOver(Desire(), Disconnect(Silence(Healthy, 11))));
        Assert.False(FailsOver(Desire(), Disconnect(Silence(unready, 10))));
        Assert.True(FailsOver(Desire(), Disconnect(Silence(unready, 11))));

        _timers.AddTimedFacts(Healthy);
        Assert.False(FailsOver(Desire(), Disconnect(Silence(unready, 11))));
    }

    [Theory]
    [InlineData("lua-time-limit: 5000", 8)]
    [InlineData("hz: 5", 8)]
    [InlineData("hz: 100", 13)]
    public void Setting_that_delays_a_safeguard_delays_the_failover(string setting, int silence)
    {
        var desired = Desire("failover: {after: 3s}", $"config: {{{setting}}}");
        var live = Converge(desired);
        _timers.AddTimedFacts(live);

        Assert.False(FailsOver(desired, Silence(live, silence - 1)));
        Assert.True(FailsOver(desired, Silence(live, silence)));
    }

    [Fact]
    public void Slow_primary_that_responds_to_pings_is_not_replaced() =>
        Assert.False(FailsOver(Desire(), Silence(Healthy, 20).WithMember(0, member => member with { RespondsToPings = true })));

    [Fact]
    public void Deleted_primary_is_replaced_once_it_has_exited_unless_other_pods_terminate_too()
    {
        var deleted = Delete(Silence(Healthy, 0), index: 0);
        var exited = deleted.WithMember(0, member => member with { HasExited = true });

        Assert.False(FailsOver(Desire(), Disconnect(deleted)));
        Assert.False(FailsOver(Desire(), exited));
        Assert.True(FailsOver(Desire(), Disconnect(exited)));
        Assert.False(FailsOver(Desire(), Disconnect(Delete(exited, index: 1))));
    }

    [Fact]
    public void Crashed_primary_is_replaced_before_the_kubelet_reports_it() =>
        Assert.True(FailsOver(Desire(), Disconnect(Silence(Healthy, 0)).WithMember(0, member => member with { HasExited = true })));

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void Dialing_replica_is_reconnected_only_to_a_new_primary_and_not_in_a_loop(bool isNew, bool hasJustSetRoles, bool reconnects)
    {
        var live = Healthy.WithServer(1, server => server with { IsLinked = false, IsDialing = true });

        var decision = Desire().Decide(live with { HasNewPrimary = isNew, HasJustSetRoles = hasJustSetRoles });

        Assert.Equal(reconnects, decision is Decision<ValkeyStep>.Act(ReconnectReplicas));
    }

    private bool FailsOver(ValkeyDesired desired, ValkeyLive live) =>
        desired.Decide(_timers.AddTimedFacts(live)) is Decision<ValkeyStep>.Act(FailOver or DetachReplicas);

    private static ValkeyLive Silence(ValkeyLive live, int seconds) =>
        ChangeReplicas(live.WithServer(0, _ => null), server => server with { Silence = TimeSpan.FromSeconds(seconds) });

    private static ValkeyLive Disconnect(ValkeyLive live) =>
        ChangeReplicas(live, server => server with { IsLinked = false, IsUnconnected = true });

    private static ValkeyLive ChangeReplicas(ValkeyLive live, Func<ServerState, ServerState> change) =>
        live.WithServer(1, change).WithServer(2, change);

    private static ValkeyLive Delete(ValkeyLive live, int index) =>
        live.WithMember(index, member => member with { Pod = member.Pod! with { IsTerminating = true } });
}
