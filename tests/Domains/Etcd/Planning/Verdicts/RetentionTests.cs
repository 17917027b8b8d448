using GitOpsOperator.Reconcile.Decisions.Steps;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

public sealed class RetentionTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 30, 3, 0, 0, TimeSpan.Zero);

    [Fact]
    [Tier(Tier.Test)]
    public void Lower_retention_waits_for_an_approval_while_backups_continue()
    {
        using var cluster = new ClusterScenario("new");
        cluster.Run(new("{backup: {schedule: '* * * * *', keep: 7}}"));
        cluster.Pass(seconds: 130);

        cluster.Commit(new("{backup: {keep: 2}}"));
        var digest = cluster.Day.LastPlan!.Value.Plan.Stop?.Approval;
        var lastBackup = cluster.Day.Report!.Backup!.LastBackupAt;
        cluster.Pass(seconds: 70);

        Assert.NotNull(digest);
        Assert.Equal(digest, cluster.Day.Report.Blocker?.Approval);
        Assert.True(cluster.Day.Report.Backup!.LastBackupAt > lastBackup);
        cluster.Run(new("{}"));
        Assert.Contains(cluster.Day.LastPlan.Value.Plan.Steps, step => step is { Risk: RiskClass.Data, Minor: false });
        Assert.True(cluster.Day.HasConverged, cluster.Day.Broken ?? cluster.Day.Transcript);
    }

    [Theory]
    [InlineData(2, 7)]
    [InlineData(null, 7)]
    [InlineData(2, null)]
    public void Revert_needs_no_approval_after_the_snapshot_of_a_harmless_plan(int? before, int? after)
    {
        var forward = Simulate(Keep(after), WithSnapshots(Keep(before), 2));
        var revert = Simulate(Keep(before), forward.End);

        Assert.Null(forward.Stop ?? revert.Stop);
        Assert.DoesNotContain(forward.Steps.Concat(revert.Steps), step => step.ListEffects().Any());
    }

    [Fact]
    public void Removing_the_schedule_needs_an_approval_because_later_snapshots_share_two_files() =>
        Assert.NotNull(EtcdForecast.ComputePlan(Keep(null), WithSnapshots(Keep(7), 3)).Stop?.Approval);

    private static EtcdDesired Keep(int? count) =>
        EtcdTestStates.Desired(3).Changed(spec => spec with { Backup = count is { } keep ? new(new("0 3 * * *"), keep) : null });

    private static Forecast<EtcdLive, EtcdStep> Simulate(EtcdDesired desired, EtcdLive live)
    {
        var model = new EtcdModel(desired, EtcdHashes.Rendered);
        return Forecast.Simulate(
            live.Cluster,
            live,
            EtcdPlanner.Create(desired, EtcdHashes.Rendered),
            model.ApplyTo,
            model.Advance,
            (_, _) => [],
            _ => []
        );
    }

    private static EtcdLive WithSnapshots(EtcdDesired desired, int count)
    {
        var live = Simulate(desired, EtcdTestStates.AtRestAsRendered(Keep(null))).End;
        var snapshots = Enumerable
            .Range(0, count)
            .Select(age => new KeptSnapshot($"snapshot-{count - age}.db", desired.Spec.Version) { TakenAt = Now.AddDays(-age) })
            .ToList();
        return live with
        {
            Snapshot = null,
            RequestedSnapshot = null,
            SnapshotClaim = new("claim", Terminating: false),
            Record = live.Record! with { Snapshot = snapshots[0], Earlier = new([.. snapshots.Skip(1)]), Catalog = null },
        };
    }
}
