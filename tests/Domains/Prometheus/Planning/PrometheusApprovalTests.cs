using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>
/// Verifies that a change that deletes data waits for approval. An approval covers one specific change and can be used only once.
/// </summary>
public sealed partial class PrometheusApprovalTests
{
    private const string Deleting = "persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}";
    private const string NoVolumes = "storage: {emptyDir: {}}";

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("", "retention: 5d", "from 15d to 5d deletes")]
    [InlineData("", "retention: 14d23h59m", "to 14d23h59m deletes")]
    [InlineData("", "retentionSize: 1GB", "from 15d to 15d or 1GB deletes")]
    [InlineData("retentionSize: 2GiB", "retentionSize: 2047MB", "to 15d or 2047MB deletes")]
    [InlineData(Deleting, Deleting + "\nreplicas: 1", "data on prometheus-main-1, because persistentVolumeClaimRetentionPolicy")]
    [InlineData(NoVolumes, NoVolumes + "\nreplicas: 1", "data on prometheus-main-1, because the replicas have no persistent volumes")]
    [InlineData(NoVolumes, "", "moving to persistent volumes deletes the data on prometheus-main-0, prometheus-main-1")]
    [InlineData("", "version: v2.53.3", "2.53.3 may be unable to read the data written by version 3.5.3")]
    public async Task Destructive_change_is_blocked_until_approved_and_then_completes(string before, string after, string loss)
    {
        var live = await (await RunningAsync(Desired(before))).SeenByAsync(Desired(after));

        var (held, steps) = Walk(Desired(after), live);
        Assert.Empty(steps);
        var blocked = Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(Desired(after), held));
        Assert.Equal("needs-approval", blocked.Cause.Rule);
        Assert.Contains(loss, blocked.Cause.Reason, StringComparison.Ordinal);
        Assert.Contains("clusters/main.yaml", blocked.Cause.Remediation, StringComparison.Ordinal);
        Assert.Equal(PlanVerdict.Waits, PrometheusForecast.ComputeForecast(Desired(after), live).Verdict);

        var approved = Desired(after, "0123456789abcdef", DigestIn(blocked));
        var losses = PrometheusForecast.ComputeForecast(approved, live).ListTexts(EffectKind.DataLoss);
        Assert.Contains(losses, text => text.Contains(loss, StringComparison.Ordinal));
        var (end, done) = Walk(approved, live);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(approved, end));
        Assert.IsType<ServerStep.TakeApproval>(done[0]);
        Assert.IsType<ServerStep.TakeApproval>(done[^1]);
        Assert.Equal(new(1, []), end.Approval);
    }

    /// <summary>These values are hashed into approvals that users have committed, so they must never change.</summary>
    [Theory]
    [Tier(Tier.Test)]
    [InlineData("", "retention: 5d", "retention 5d", "15d")]
    [InlineData("", "retentionSize: 1GB", "retention 15d or 1GB", "15d")]
    [InlineData(NoVolumes, NoVolumes + "\nreplicas: 1", "replicas of prometheus-main 1", "more")]
    [InlineData(NoVolumes, "", "storage on volumes", "in the pods")]
    [InlineData("", "version: v2.53.3", "version 2.53.3", "3.5.3")]
    public async Task Approval_digest_inputs_match_the_released_values(string before, string after, string name, string formerState)
    {
        var live = await (await RunningAsync(Desired(before))).SeenByAsync(Desired(after));

        var loss = Assert.Single(new PrometheusComparison(Desired(after), live, Hashes).Losses);

        Assert.Equal((name, formerState), (loss.Name, loss.Before));
    }

    [Theory]
    [InlineData("retention: 5d", 12, 3600, "prometheus-main-0 stores 12 d of data (3.5 GiB) and would lose 7 d, or about 2.1 GiB")]
    [InlineData("retention: 5d", 4, 3600, "prometheus-main-0 stores 4 d of data (3.5 GiB) and would not lose any data")]
    [InlineData("retentionSize: 1GB", 12, 3600, "prometheus-main-0 stores 12 d of data (3.5 GiB) and would lose about 2.5 GiB")]
    [InlineData("retentionSize: 1GB", 12, 20, "prometheus-main-0 stores 12 d of data (20 MiB) and would not lose any data")]
    public async Task Blocker_reports_the_data_loss_per_replica_in_days_and_bytes(string after, int days, long mebibytes, string message)
    {
        var live = await (await RunningAsync(Desired(""))).SeenByAsync(Desired(after));
        live = live with
        {
            Shards =
            [
                .. live.Shards.Select(shard =>
                    shard with
                    {
                        Replicas =
                        [
                            .. shard.Replicas.Select(replica =>
                                replica with
                                {
                                    Server = replica.GetProcess()! with { History = new(TimeSpan.FromDays(days), mebibytes << 20) },
                                }
                            ),
                        ],
                    }
                ),
            ],
        };

        Assert.Contains(
            message,
            Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(Desired(after), live)).Cause.Reason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("", "retention: 15d")]
    [InlineData("", "retention: 360h")]
    [InlineData("", "retention: 2w1d")]
    [InlineData("", "retention: 30d")]
    [InlineData("retentionSize: 2GiB", "retentionSize: 2048MB")]
    [InlineData("retentionSize: 2GiB", "")]
    [InlineData("", "replicas: 1")]
    [InlineData("", Deleting)]
    [InlineData("", "replicas: 3")]
    [InlineData("", "version: v3.6.0")]
    [InlineData("", "version: v3.5.1")]
    [InlineData("", "externalUrl: https://prometheus.example")]
    public async Task Change_without_data_loss_needs_no_approval(string before, string after)
    {
        var (end, steps) = Walk(Desired(after), await (await RunningAsync(Desired(before))).SeenByAsync(Desired(after)));

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(after), end));
        Assert.DoesNotContain(steps, step => step is ServerStep.TakeApproval);
    }

    [Fact]
    public async Task Approval_stays_valid_at_every_step_of_the_change()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired("retention: 5d"));
        var approved = Desired("retention: 5d", DigestIn(PrometheusPlanner.DecideNext(Desired("retention: 5d"), live)));
        var model = new PrometheusModel(approved, Hashes);
        var seen = 0;
        while (PrometheusPlanner.DecideNext(approved, live) is var decision and not Decision<ServerStep>.Converged)
        {
            Assert.True(decision is Decision<ServerStep>.Act or Decision<ServerStep>.Progress, $"after {seen} decisions: {decision}");
            live = decision is Decision<ServerStep>.Act act ? model.Apply(live, act.Step) : model.Advance(live);
            Assert.True(++seen < 100);
        }

        // The loop included states in which one replica had the new retention and the other still had the old retention.
        Assert.True(seen > 5);
    }

    [Theory]
    [InlineData("5d", 23, false)]
    [InlineData("4d", 23, true)]
    [InlineData("5d", 25, true)]
    public async Task Revert_of_a_raised_retention_needs_no_approval_for_one_day(string retention, int hours, bool needsApproval)
    {
        var (raise, revert) = (Desired("retention: 30d"), Desired($"retention: {retention}"));
        var (raised, _) = Walk(raise, await (await RunningAsync(Desired("retention: 5d"))).SeenByAsync(raise));
        var stored = raised.KeptHistory!.Raise!;
        var history = raised.KeptHistory with { Raise = RetentionRaise.Read(stored.FormatAnnotation(), stored.At.AddHours(hours)) };

        var plan = PrometheusForecast.ComputeForecast(revert, await (raised with { KeptHistory = history }).SeenByAsync(revert));

        Assert.Equal(needsApproval ? ReconcileBlockers.NeedsApproval : null, plan.Stop?.Kind);
    }

    [Fact]
    public async Task Approval_cannot_be_reused()
    {
        var shrink = Desired("retention: 5d");
        var live = await (await RunningAsync(Desired())).SeenByAsync(shrink);
        var digest = DigestIn(PrometheusPlanner.DecideNext(shrink, live));
        var (short5, _) = Walk(Desired("retention: 5d", digest), live);

        var (long15, _) = Walk(Desired("", digest), await short5.SeenByAsync(Desired("", digest)));
        long15 = long15 with { KeptHistory = long15.KeptHistory! with { Raise = null } };
        var again = Assert.IsType<Decision<ServerStep>.Blocked>(
            PrometheusPlanner.DecideNext(Desired("retention: 5d", digest), await long15.SeenByAsync(shrink))
        );

        Assert.Contains($"({digest}) is for a different change or was already used", again.Cause.Reason, StringComparison.Ordinal);
        Assert.StartsWith("To approve the change, replace the approval annotation", again.Cause.Remediation, StringComparison.Ordinal);
        Assert.NotEqual(digest, DigestIn(again));
    }

    [Fact]
    public async Task Approval_digest_depends_only_on_the_losses_and_the_StatefulSet_identity()
    {
        var live = await RunningAsync(Desired());
        async Task<string> Of(string spec, PrometheusLive world) =>
            DigestIn(PrometheusPlanner.DecideNext(Desired(spec), await world.SeenByAsync(Desired(spec))));
        var digest = await Of("retention: 5d", live);

        Assert.Equal(digest, await Of("retention: 5d", live.With(0, 1, replica => replica.AsUnresponsive())));
        Assert.Equal(digest, await Of("retention: 5d\nexternalUrl: https://prometheus.example", live));
        Assert.NotEqual(digest, await Of("retention: 4d", live));
        Assert.NotEqual(digest, await Of("retention: 5d\nversion: v2.53.3", live));
        var anew = live with { Shards = [.. live.Shards.Select(shard => shard with { Set = shard.Set! with { Uid = "another" } })] };
        Assert.NotEqual(digest, await Of("retention: 5d", anew));
    }

    [Fact]
    public async Task Larger_loss_during_an_approved_change_needs_a_new_approval()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired("retention: 5d"));
        var digest = DigestIn(PrometheusPlanner.DecideNext(Desired("retention: 5d"), live));
        var taken = new PrometheusModel(Desired(), Hashes).Apply(
            live,
            Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(Desired("retention: 5d", digest), live)).Step
        );

        var further = Assert.IsType<Decision<ServerStep>.Blocked>(
            PrometheusPlanner.DecideNext(Desired("retention: 1d", digest), await taken.SeenByAsync(Desired("retention: 1d")))
        );
        Assert.Equal("needs-approval", further.Cause.Rule);

        // The user reverts the change before any data is deleted. The approval still counts as used.
        var (end, _) = Walk(Desired(), await taken.SeenByAsync(Desired()));
        Assert.Equal(new(1, []), end.Approval);
    }

    [Fact]
    public async Task Retention_is_read_from_the_flags_if_no_process_responds()
    {
        var live = (await RunningAsync(Desired()))
            .With(0, 0, replica => replica.AsUnresponsive())
            .With(0, 1, replica => replica.AsUnresponsive());
        live = live with
        {
            Shards =
            [
                .. live.Shards.Select(shard => shard with { Set = shard.Set! with { Arguments = ["--storage.tsdb.retention.time=15d"] } }),
            ],
        };

        var decision = PrometheusPlanner.DecideNext(Desired("retention: 5d"), await live.SeenByAsync(Desired("retention: 5d")));

        Assert.Equal("needs-approval", Assert.IsType<Decision<ServerStep>.Blocked>(decision).Cause.Rule);
    }

    /// <summary>The volumes still contain data, but no process is left to report the retention or the version.</summary>
    [Theory]
    [InlineData("retention: 5d", "from 15d to 5d deletes")]
    [InlineData("version: v2.53.3", "2.53.3 may be unable to read the data written by version 3.5.3")]
    [InlineData("retention: 30d", null)]
    public async Task Retention_is_remembered_after_the_StatefulSet_and_all_pods_are_deleted(string after, string? loss)
    {
        var live = await RunningAsync(Desired());
        live = live with { Shards = [.. live.Shards.Select(shard => shard with { Set = null, Replicas = [], Claims = [] })] };
        Assert.Equal(live.KeptHistory, KeptHistory.Read(live.KeptHistory!.FormatAnnotation()));

        var decision = PrometheusPlanner.DecideNext(Desired(after), await live.SeenByAsync(Desired(after)));

        Assert.Equal(loss is not null, decision is Decision<ServerStep>.Blocked { Cause.Rule: "needs-approval" });
        Assert.Contains(loss ?? "", decision.Blocker?.Reason ?? "", StringComparison.Ordinal);
    }

    private static string DigestIn(Decision<ServerStep> decision) =>
        Annotation().Match(Assert.IsType<Decision<ServerStep>.Blocked>(decision).Cause.Remediation) is { Success: true } match
            ? match.Groups[1].Value
            : "none";

    [GeneratedRegex("gitops-operator.dev/approve: \"([0-9a-f]{16})\"")]
    private static partial Regex Annotation();
}
