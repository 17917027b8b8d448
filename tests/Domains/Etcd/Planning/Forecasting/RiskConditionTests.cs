using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Domains.Etcd.Tests.Planning.Recovery;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Forecasting;

/// <summary>Tests that the conditions about storage and placement reflect the observed state.</summary>
public sealed class RiskConditionTests
{
    private static readonly EtcdDesired Three = EtcdTestStates.Desired(3);
    private static readonly EtcdLive Running = EtcdTestStates.Running(3);

    [Fact]
    public void Refusal_is_reported_during_a_repair()
    {
        var report = Report(
            EtcdTestStates.Desired(3, ephemeral: true),
            Running with
            {
                Shared = Running.Shared with { ClientServiceHash = null },
            }
        );

        Assert.Equal(ClusterPhase.Progressing, report.Phase);
        Assert.Equal(ReconcileBlockers.StorageChange, report.Refusal?.Kind);
    }

    [Theory]
    [InlineData(VolumeProblem.Deleted, "VolumeDeleted")]
    [InlineData(VolumeProblem.Missing, "VolumeMissing")]
    [InlineData(VolumeProblem.Lost, "VolumeLost")]
    public void Faulty_PVC_is_reported_even_while_the_cluster_is_suspended(VolumeProblem damage, string reason)
    {
        var report = Report(EtcdTestStates.Desired(3, suspend: true), RescueTests.Damage(Running, damage));

        Assert.Equal(reason, report.DataRisk?.Reason);
        Assert.Contains("data-orders-2-0", report.DataRisk!.Message, StringComparison.Ordinal);
        Assert.Contains("spec.suspend", report.DataRisk.Message, StringComparison.Ordinal);
        Assert.Equal((true, reason), Find(report, "Degraded"));
    }

    [Fact]
    public void Creation_and_scale_down_never_report_a_risk()
    {
        foreach (
            var (desired, start) in new[]
            {
                (Three, EtcdTestStates.Nothing),
                (EtcdTestStates.Desired(1), Running),
                (EtcdTestStates.Desired(3, true), EtcdTestStates.Nothing),
            }
        )
        {
            ObservedStateWalk.Until(desired, start, EtcdTestStates.Hashes, look: (live, _) => Assert.Null(Report(desired, live).DataRisk));
        }
    }

    [Fact]
    public void Hibernating_cluster_without_all_its_PVCs_is_blocked()
    {
        var hibernate = Three.Changed(spec => spec with { Hibernate = true });
        var asleep = EtcdTestStates.AtRest(hibernate, Running);

        var report = Report(hibernate, asleep.Without(1));

        Assert.Null(Report(hibernate, asleep).DataRisk);
        Assert.Equal(("volumes-missing", "VolumeMissing"), (report.Blocker?.Rule, report.DataRisk?.Reason));
    }

    [Theory]
    [InlineData("intact", null, true, "Verified")]
    [InlineData("terminating", null, false, "VolumeDeleted")]
    [InlineData("lost", null, false, "VolumeLost")]
    [InlineData("missing", null, false, "VolumeMissing")]
    [InlineData("replaced", null, false, "VolumeMissing")]
    [InlineData("missing", "orders/1.db", true, "Verified")]
    public void Snapshot_counts_as_kept_only_on_an_intact_PVC_or_in_the_object_store(string claim, string? copy, bool isKept, string reason)
    {
        var live = Running with
        {
            Record = Running.Record! with
            {
                Snapshot = new("snapshot-1.db", Three.Spec.Version) { Claim = "uid", Object = copy },
            },
            SnapshotClaim =
                claim == "missing" ? null : new(claim == "replaced" ? "other" : "uid", claim == "terminating") { IsLost = claim == "lost" },
        };

        Assert.Equal((isKept, reason), Find(Report(Three, live), "SnapshotKept"));
    }

    [Theory]
    [InlineData("n1/a n2/b n3/c", true, "AcrossZones", "any one node or zone")]
    [InlineData("n1/a n1/a n3/c", false, "MajorityOnOneNode", "node n1")]
    [InlineData("n1/ n3/ n3/", false, "MajorityOnOneNode", "node n3")]
    [InlineData("n1/a n2/b n3/b", false, "MajorityInOneZone", "zone b")]
    [InlineData("n1/a n2/ n3/a", false, "MajorityInOneZone", "zone a")]
    [InlineData("n1/a n2/a n3/b n4/b", false, "MajorityInOneZone", "2 of 4")]
    [InlineData("n1/a n2/a n3/b n4/b n5/c", true, "AcrossZones", "any one node or zone")]
    [InlineData("n1/a n2/b n3/", null, "ZonesUnknown", "n3")]
    [InlineData("n1/a n2/b /", null, "NodesUnknown", "orders-2")]
    public void Placement_is_reported_without_changing_the_phase(string placement, bool? status, string reason, string text)
    {
        var locations = placement.Split(' ').Select(entry => entry.Split('/').Select(part => part == "" ? null : part).ToArray()).ToArray();
        var live = EtcdTestStates.Running(locations.Length);
        live = live with
        {
            Members =
            [
                .. live.Members.Select(m => m with { Pod = m.Pod! with { Node = locations[m.Index][0], Zone = locations[m.Index][1] } }),
            ],
        };

        var report = Report(EtcdTestStates.Desired(locations.Length), live);

        Assert.Equal((status, reason), Find(report, "Spread"));
        Assert.Contains(text, report.Conditions.Single(condition => condition.Type == "Spread").Message, StringComparison.Ordinal);
        Assert.Equal((ClusterPhase.Converged, false), (report.Phase, Find(report, "Degraded").Status));
    }

    [Fact]
    public void Placement_is_not_reported_for_fewer_than_three_members() =>
        Assert.DoesNotContain(Report(EtcdTestStates.Desired(2), EtcdTestStates.Running(2)).Conditions, condition =>
            condition.Type == "Spread"
        );

    [Fact]
    public void Placement_is_not_reported_while_the_membership_changes()
    {
        Assert.DoesNotContain(Report(Three, RescueTests.Damage(Running, VolumeProblem.Missing)).Conditions, IsSpread);
        Assert.DoesNotContain(Report(Three, EtcdTestStates.Accepting(Three, EtcdTestStates.Running(4))).Conditions, IsSpread);

        static bool IsSpread(Condition condition) => condition.Type == "Spread";
    }

    [Fact]
    public void Member_that_has_not_responded_since_it_started_is_reported_as_loading()
    {
        var loading = Running.With(1, member =>
            member.AsUnresponsive() with
            {
                Pod = member.Pod! with { Ready = false, IsStarting = true },
            }
        );

        Assert.Equal("starting and loading the database", Report(Three, loading).Members[1].Detail);
    }

    [Fact]
    public void Member_that_keeps_crashing_is_not_reported_as_loading() =>
        Assert.False(MemberHealth.IsLoading(Running.Members[0].HeldUp(pod => pod with { IsStarting = true })));

    private static ClusterReport Report(EtcdDesired desired, EtcdLive live) =>
        EtcdReport.Create(desired, live, EtcdTestStates.Next(desired, live), note: null);

    private static (bool? Status, string Reason) Find(ClusterReport report, string type) =>
        report.Conditions.Where(condition => condition.Type == type).Select(condition => (condition.Status, condition.Reason)).Single();
}
