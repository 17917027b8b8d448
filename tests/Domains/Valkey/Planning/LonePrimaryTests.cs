using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

/// <summary>Covers the approval to replace a primary that has served without a replica.</summary>
public sealed class LonePrimaryTests
{
    private static readonly ValkeyLive Healthy = Converge(Desire());
    private static readonly ValkeyLive Crashed = LosePrimary(Crash(Healthy, 0));

    private static readonly ValkeyLive Unlinked = Healthy
        .WithServer(1, server => server with { IsLinked = false })
        .WithServer(2, server => server with { IsLinked = false });

    private static readonly ValkeyLive Alone = Unlinked.WithServer(0, server => server with { LacksReplica = true });

    [Theory]
    [InlineData("overflowed", true)]
    [InlineData("unready", true)]
    [InlineData("loading", true)]
    [InlineData("unfenced", true)]
    [InlineData("replicas down", true)]
    [InlineData("foreign replica", true)]
    [InlineData("restarted", false)]
    [InlineData("exiting", false)]
    public void Evidence_is_stored_even_during_a_suspension(string state, bool needsApproval)
    {
        var live = Observe(state);
        var record = Desire("suspend: true").Decide(live) is Decision<ValkeyStep>.Act(WriteRecord { IsEvidence: true } write)
            ? write.Record
            : live.Record!;

        var decision = Desire().Decide(Crashed with { Record = ValkeyRecord.Parse(record.Serialize()) });

        Assert.Equal(needsApproval, decision.Blocker?.Approval is not null);
        Assert.False(Simulate(Desire(), Healthy with { Record = record }).End.Record!.IsPrimaryAhead);
    }

    [Fact]
    public void Record_that_cannot_be_written_delays_no_repair()
    {
        var live = Alone.WithServer(1, server => server with { Follows = 1 }) with { FailedStep = nameof(WriteRecord) };

        Assert.Equal(new Decision<ValkeyStep>.Act(new AttachReplica(1)), Desire().Decide(live));
        Assert.True(
            Desire().Decide(Alone with { FailedStep = nameof(WriteRecord), Objects = Alone.Objects.Remove(ObjectId.ForMember(1)) })
                is Decision<ValkeyStep>.Act(ApplyObject)
        );
        Assert.True(Desire().Decide(Alone with { FailedStep = nameof(WriteRecord) }) is Decision<ValkeyStep>.Act(WriteRecord));
    }

    [Fact]
    public void Evidence_outlasts_a_failed_write_until_a_replica_is_synchronized()
    {
        var timers = new ValkeyTimers(TimeProvider.System, TimeSpan.Zero, gracePeriod: TimeSpan.FromMinutes(1));
        timers.AddTimedFacts(Alone);

        Assert.NotNull(Simulate(Desire(), timers.AddTimedFacts(Crashed) with { FailedStep = nameof(WriteRecord) }).Stop?.Approval);
        timers.AddTimedFacts(Healthy);
        Assert.Contains(new FailOver(2), Simulate(Desire(), timers.AddTimedFacts(Crashed)).Actions);
    }

    private static ValkeyLive Observe(string state) =>
        state switch
        {
            "overflowed" => Alone,
            "unready" => Alone.WithMember(0, member => member with { Pod = member.Pod! with { IsReady = false } }),
            "loading" => Unlinked.WithServer(1, server => server with { IsLoading = true }),
            "unfenced" => Unlinked.WithServer(0, server => server with { IsFenced = false }),
            "replicas down" => Crash(Crash(Alone, 1), 2),
            "foreign replica" => Unlinked.WithServer(0, server =>
                server with
                {
                    HasForeignReplica = new ServerInfo("run_id:a\r\nrole:master\r\nslave0:ip=10.0.0.9,port=6379,state=online,offset=9")
                        .ToState(Healthy.Names, 0, import: null)
                        .HasForeignReplica,
                }
            ),
            "restarted" => Alone.WithServer(0, server => server with { History = "new" }),
            _ => Unlinked,
        };
}
