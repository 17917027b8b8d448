using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class TemplateGuardTests
{
    private static readonly ValkeyDesired Changed = Desire("version: 9.1.1");
    private static readonly ValkeyLive Healthy = Converge(Desire());

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Template_that_failed_on_a_new_member_does_not_reach_a_crashed_member(int size)
    {
        var desired = Desire("version: 9.9.9");
        var live = Crash(RunUntil<WriteRecord>(desired, RunUntil<AddReplica>(desired, Converge(Desire($"size: {size}")))), size);

        Assert.Empty(Simulate(desired, Crash(live, size - 1)).Actions.OfType<RestartMember>());
        Assert.Empty(Simulate(desired, Crash(live, 0)).Actions.OfType<RestartMember>());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Template_that_failed_on_one_replica_does_not_reach_the_other_one_when_it_is_down(bool hasPod)
    {
        var broken = Desire("version: 9.9.9");
        var live = RunUntil<RestartMember>(broken, Healthy);
        live = Crash(
            Crash(ValkeyModel.PredictAfterWait(new RestartMember(1).ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite)), 1),
            2
        );

        live = live.WithMember(2, member => member with { Pod = hasPod ? member.Pod : null });
        var unlinked = live.Slots[1] with { Server = Healthy.Slots[1].Server! with { IsLinked = false, Version = broken.Spec.Version } };
        var terminating = live.Slots[1] with { Pod = Healthy.Slots[1].Pod! with { IsTerminating = true } };

        Assert.All([live.Slots[1], unlinked, terminating], first =>
            Assert.IsNotType<Decision<ValkeyStep>.Act>(broken.Decide(live.WithMember(1, _ => first)))
        );
    }

    [Theory]
    [InlineData(0, new[] { 0, 1, 2 })]
    [InlineData(1, new[] { 1, 2 })]
    public void Member_that_stays_down_stops_the_rollout(int first, int[] down)
    {
        var starting = Restart(down.Aggregate(Healthy, Crash), first);
        var live = Crash(ValkeyModel.PredictAfterWait(starting), first);

        AssertStopped(Changed, live);
    }

    [Fact]
    public void Stopped_rollout_offers_no_approval_while_the_other_members_serve() =>
        Assert.Equal(ValkeyBlockers.MemberDown, Changed.Decide(Crash(ValkeyModel.PredictAfterWait(Restart(Healthy, 1)), 1)).Blocker?.Kind);

    [Fact]
    public void Lower_size_allows_writes_but_keeps_a_failed_template_from_the_primary()
    {
        var single = Desire("size: 1", "version: 9.1.1");
        ValkeyLive[] states =
        [
            Crash(ValkeyModel.PredictAfterWait(Restart(Crash(Crash(Healthy, 1), 2), 1)), 1),
            Crash(RunUntil<WriteRecord>(Changed, RunUntil<AddReplica>(Changed, Converge(Desire("size: 1")))), 1),
        ];

        Assert.All(states, live =>
        {
            var forecast = Simulate(single, live);
            Assert.False(forecast.End.Primary.Server!.IsFenced);
            Assert.Empty(forecast.Actions.OfType<RestartMember>());
            AssertStopped(single, forecast.End);
            Assert.Null(Simulate(Desire("size: 1"), live).Stop);
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Crashed_primary_gets_a_template_unless_it_breaks_a_sidecar(bool isBroken)
    {
        var live = Crash(Crash(ValkeyModel.PredictAfterWait(Restart(Healthy, 1)), 0), 2)
            .WithMember(1, member => member with { Pod = member.Pod! with { HasUnreadySidecar = isBroken } });
        var decision = Changed.Decide(live);

        Assert.Equal(isBroken, decision is Decision<ValkeyStep>.Blocked);
        Assert.Equal(!isBroken, decision is Decision<ValkeyStep>.Act(RestartMember(0)));
    }

    [Fact]
    public void Primary_that_only_lacks_a_replica_proves_the_template()
    {
        var live = ValkeyModel.PredictAfterWait(Restart(Crash(Crash(Crash(Healthy, 0), 1), 2), 0));

        Assert.False(live.IsHealthy(live.Primary));
        Assert.Null(TemplateGuard.FindMemberWithFailedTemplate(new(Changed, live)));
    }

    [Fact]
    public void Approval_of_a_failover_does_not_hide_the_withheld_fix()
    {
        var live = Crash(Crash(ValkeyModel.PredictAfterWait(Restart(Healthy, 1)), 1), 0)
            .WithServer(2, server => server with { IsLinked = false });
        var blocker = Changed.Decide(live).Blocker!;

        Assert.Contains(new FailOver(2), Simulate(Changed.Approve(blocker.Approval!), live).Actions);
        AssertStopped(Changed, live);
    }

    [Fact]
    public void Missed_query_of_the_primary_does_not_prove_the_template() =>
        Assert.NotNull(
            TemplateGuard.FindMemberWithFailedTemplate(
                new(Changed, ValkeyModel.PredictAfterWait(Restart(Healthy, 1)).WithServer(0, _ => null))
            )
        );

    [Fact]
    public void New_member_proves_the_template_while_a_replica_is_down()
    {
        var desired = Desire("size: 4", "version: 9.1.1");
        var live = Crash(RunUntil<WriteRecord>(desired, RunUntil<AddReplica>(desired, Healthy)), 1);

        Assert.Null(Simulate(desired, live).Stop);
    }

    [Fact]
    public void Shrink_waits_for_a_broken_sidecar_even_after_the_timers_were_reset()
    {
        var live = ValkeyModel
            .PredictAfterWait(ValkeyModel.PredictAfterWait(Restart(Healthy, 1)))
            .WithMember(1, member => member with { Pod = member.Pod! with { IsReady = false, HasUnreadySidecar = true } });
        var single = Desire("size: 1", "version: 9.1.1");

        Assert.IsType<Decision<ValkeyStep>.Progress>(single.Decide(live with { Record = live.Record! with { Spec = single.Spec } }));
    }

    [Fact]
    public void Leaving_member_gets_no_template_that_it_could_fail()
    {
        var forecast = Simulate(Desire("size: 2", "version: 9.1.1"), Crash(Healthy, 2));

        Assert.Null(forecast.Stop);
        Assert.DoesNotContain(new RestartMember(2), forecast.Actions);
    }

    [Fact]
    public void Unready_single_member_does_not_get_the_template_of_a_failed_new_member()
    {
        var live = Crash(RunUntil<WriteRecord>(Changed, RunUntil<AddReplica>(Changed, Converge(Desire("size: 1")))), 1)
            .WithMember(0, member => member with { IsOverdue = true, Pod = member.Pod! with { IsReady = false } });

        AssertStopped(Changed, live with { IsSettled = true });
    }

    [Fact]
    public void New_member_without_room_can_be_withdrawn_if_a_replica_stays()
    {
        var larger = Desire("size: 4", "version: 9.1.1");

        Assert.Null(Simulate(Changed, Crash(RunUntil<WriteRecord>(larger, RunUntil<AddReplica>(larger, Healthy)), 3)).Stop);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Fix_for_a_sidecar_stops_at_a_member_on_a_failed_node(int size)
    {
        var desired = Desire($"size: {size}", "version: 9.1.1");
        var live = Converge(Desire($"size: {size}"));
        live = live
            .Members.Aggregate(live, (next, member) =>
                next.WithMember(member.Index, _ =>
                    member with
                    {
                        IsOverdue = true,
                        Pod = member.Pod! with { IsReady = false, IsStranded = member.Index == size - 1 },
                    }
                )
            )
            .WithServer(size - 1, _ => null);
        var stopped = Simulate(desired, live);

        AssertStopped(desired, stopped.End);
        Assert.DoesNotContain(new RestartMember(0), stopped.Actions);
    }

    [Fact]
    public void Template_that_skips_commands_gets_the_primary_role_only_with_an_approval()
    {
        var live = RunUntil<SwitchOver>(Changed, Healthy).WithServer(1, Skip).WithServer(2, Skip);
        var stopped = Simulate(Changed, live);

        Assert.Empty(stopped.Actions);
        Assert.Null(Simulate(Changed.Approve(stopped.Stop!.Approval!), live).Stop);
        Assert.Null(Simulate(Desire(), live).Stop);

        static ServerState Skip(ServerState server) => server with { RunId = "observed", HasSkippedCommands = true };
    }

    private static void AssertStopped(ValkeyDesired desired, ValkeyLive live) =>
        Assert.Contains("revert the change", desired.Decide(live).Blocker?.Remediation, StringComparison.Ordinal);

    private static ValkeyLive Restart(ValkeyLive live, int index) =>
        new RestartMember(index).ListWrites(live).Aggregate(RunUntil<RestartMember>(Changed, live), ValkeyModel.PredictAfterWrite);
}
