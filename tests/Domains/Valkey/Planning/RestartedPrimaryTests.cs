using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

/// <summary>Covers a primary that returns with its files, before or after its replacement.</summary>
public sealed class RestartedPrimaryTests
{
    private static readonly ValkeyLive Healthy = Converge(Desire());

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, true)]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    public void Replica_is_promoted_unless_the_copy_is_about_to_begin(bool isLoading, bool areDetached, bool failsOver)
    {
        var forecast = Simulate(Desire(), Restart(isLoading, areDetached));

        Assert.Equal(failsOver, forecast.Actions.FirstOrDefault() == new FailOver(2));
        Assert.Equal(failsOver ? 2 : 0, forecast.End.Routed);
    }

    [Theory]
    [InlineData("manual mode")]
    [InlineData("replica down")]
    [InlineData("replica restarted")]
    [InlineData("primary ahead")]
    [InlineData("no fence")]
    [InlineData("files not kept")]
    public void Loading_primary_is_awaited_if_a_failover_could_lose_its_writes(string obstacle)
    {
        var desired = obstacle == "manual mode" ? Desire("failover: {mode: Manual}") : Desire();
        var live = Restart(isLoading: true, areDetached: false);
        live = obstacle switch
        {
            "replica down" => Crash(live, 1),
            "replica restarted" => live.WithServer(1, server => server with { Offset = null }),
            "primary ahead" => live with { Record = live.Record! with { IsPrimaryAhead = true } },
            "no fence" => live with { Record = live.Record! with { IsFenced = false } },
            "files not kept" => live.WithMember(0, member => member with { Pod = member.Pod! with { DiscardsFormerFiles = true } }),
            _ => live,
        };

        Assert.True(FailoverRules.Decide(new(desired, live)) is Decision<ValkeyStep>.Progress);
    }

    [Fact]
    public void Loaded_primary_gets_its_replicas_back_if_the_failover_fails()
    {
        var live = Restart(isLoading: false, areDetached: true) with { FailedStep = nameof(FailOver) };

        Assert.True(Desire().Decide(live) is Decision<ValkeyStep>.Act(AttachReplica));
    }

    [Fact]
    public void One_step_detaches_the_replicas_after_its_checks_and_attaches_them_before_its_bookkeeping()
    {
        var live = LosePrimary(Healthy);

        var writes = Simulate(Desire(), live)
            .Actions[0]
            .ListWrites(live)
            .Select(write => write is Write.Apply(RoutedService) ? "Route" : write.GetType().Name);

        Assert.Equal(
            "SetFence Apply SetRole SetRole ConfirmOffset ConfirmOffset Store SetRole Route SetRole Store",
            string.Join(' ', writes)
        );
    }

    [Theory]
    [InlineData(100L, false, null)]
    [InlineData(
        2148L,
        false,
        "had up to 2Ki of unreplicated writes. If its volume has room, pod valkey-carts-1-0 keeps its files in /data/"
    )]
    [InlineData(null, false, "may have unreplicated writes")]
    [InlineData(2148L, true, "Its files are not kept")]
    public void Attaching_a_former_primary_reports_its_unreplicated_writes(long? offset, bool isOldPod, string? text)
    {
        var live = Healthy
            .WithServer(0, server => server with { History = "new", Predecessor = ("old", 100) })
            .WithServer(1, server => server with { Follows = null, IsLinked = false, History = "old", Offset = offset })
            .WithMember(1, member => member with { Pod = member.Pod! with { DiscardsFormerFiles = isOldPod } });

        var warning = new AttachReplica(1).Describe(live).Warning;

        Assert.Equal(text is null ? null : "UnreplicatedWrites", warning?.Reason);
        Assert.Contains(text ?? "", warning?.Text ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void Wiped_primary_is_reported_as_such()
    {
        var live = Healthy.WithServer(0, server => server with { Follows = 0, Keys = 0, Offset = null });

        var member = ValkeyReport.Create(Desire(), live, Desire().Decide(live), note: null).Members[0];

        Assert.Equal((true, "restarted without its data"), (member.HasLostData, member.Detail));
    }

    private static ValkeyLive Restart(bool isLoading, bool areDetached) =>
        Healthy
            .WithServer(0, server => server with { History = "new", Offset = null, AwaitsFirstReplica = true, IsLoading = isLoading })
            .WithServer(1, server => server with { IsLinked = false, Follows = areDetached ? 1 : 0 })
            .WithServer(2, server => server with { IsLinked = false, Follows = areDetached ? 2 : 0, Offset = 101 });
}
