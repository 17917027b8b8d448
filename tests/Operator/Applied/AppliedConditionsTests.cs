using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Operator.Tests.Applied;

public sealed class AppliedConditionsTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly ClusterReport Serving = new()
    {
        Cluster = new("etcd", "default", "orders"),
        Desired = "1 member",
        Revision = "a",
        Phase = ClusterPhase.Converged,
        Since = Now,
        Summary = "1/1 healthy",
        Members = [new("orders-0", "leader", "3.6.17", true, "healthy")],
        Conditions = [new("Ready", true, "Quorum", "The cluster has quorum")],
    };

    private static readonly ClusterReport Changing = Serving with
    {
        Phase = ClusterPhase.Progressing,
        CurrentStep = "restart",
        StepSince = Now,
    };

    [Fact]
    public void Converged_cluster_is_ready() => Assert.Equal("Ready Available", ListTrue(Serving));

    [Fact]
    public void Serving_cluster_is_not_ready_during_a_change() => Assert.Equal("Available Reconciling", ListTrue(Changing));

    [Fact]
    public void Repair_or_backup_leaves_an_applied_revision_ready() =>
        Assert.Equal("Ready Available", ListTrue(Changing, wasCompleted: true));

    [Fact]
    public void Cluster_whose_health_is_unknown_is_not_ready() =>
        Assert.Equal("Reconciling", ListTrue(Serving with { Conditions = [new("Ready", null, "Unreachable", "")] }));

    [Fact]
    public void Cluster_without_its_connection_Secret_is_not_ready()
    {
        var report = Serving with { Conditions = Serving.Conditions.Add(new(ConnectionSecrets.ConditionType, false, "Failed", "quota")) };

        Assert.Equal("Available Stalled", ListTrue(report, minutes: 1));
    }

    [Fact]
    public void Rollback_to_a_completed_revision_is_not_ready_before_it_is_applied()
    {
        var live = CreateObject();
        bool IsReady(ClusterReport report, string revision) =>
            Write(new(hasApproveField: true), report with { Revision = revision }, live, Now)[0].Status == true;

        Assert.Equal((true, true), (IsReady(Serving, "a"), IsReady(Changing, "a")));
        Assert.Equal((false, false), (IsReady(Changing, "b"), IsReady(Changing, "a")));
    }

    [Fact]
    public void Lost_member_fails_only_a_release_that_changes_the_cluster()
    {
        var report = Block(ReconcileBlockers.ReplicaUnreachable) with
        {
            Members = [.. Serving.Members, new("orders-1", "follower", "3.6.17", false, "its node is not ready")],
        };

        Assert.Equal("Ready Available", ListTrue(report, wasCompleted: true, minutes: 60));
        Assert.Equal("Available Stalled", ListTrue(report, minutes: 60));
        Assert.Equal(
            "Stalled",
            ListTrue(report with { Conditions = [new("Ready", false, "NoQuorum", "")] }, wasCompleted: true, minutes: 60)
        );
    }

    [Fact]
    public void Repair_that_needs_a_person_is_reported_although_the_cluster_stays_ready()
    {
        bool IsReported(ClusterReport report, int minutes)
        {
            var (tracker, live) = (new AppliedConditions(hasApproveField: true), CreateObject());
            Write(tracker, Serving, live, Now);
            report = report with { Members = [.. Serving.Members, new("orders-1", "follower", "3.6.17", false, "its node is not ready")] };
            var conditions = Write(tracker, report, live, Now.AddMinutes(minutes));
            Assert.True(conditions[0].Status);
            return conditions.Any(condition => condition is { Type: "RepairBlocked", Status: true });
        }

        Assert.True(IsReported(Block(ReconcileBlockers.NeedsApproval), minutes: 0));
        Assert.False(IsReported(Block(ReconcileBlockers.WriteForbidden), minutes: 14));
        Assert.True(IsReported(Block(ReconcileBlockers.WriteForbidden), minutes: 15));
        Assert.False(IsReported(Block(ChangeControlBlockers.MaintenanceWindow), minutes: 600));
    }

    [Fact]
    public void Completion_of_an_earlier_generation_does_not_count()
    {
        var live = CreateObject();
        Write(new(hasApproveField: true), Serving, live, Now);

        live.Metadata.Generation++;

        Assert.False(Write(new(hasApproveField: true), Changing, live, Now)[0].Status);
    }

    [Fact]
    public void Suspended_cluster_is_ready_even_during_an_outage_unless_its_spec_is_invalid()
    {
        var report = Serving with { Phase = ClusterPhase.Suspended, Conditions = [new("Ready", false, "NoQuorum", "")] };
        var rejection = new Blocker(ReconcileBlockers.ManifestUnusable, "typo", "Fix") { RefusesManifest = true };

        Assert.Equal("Ready", ListTrue(report));
        Assert.Equal("Stalled", ListTrue(report.WithPendingCommit(rejection)));
    }

    [Fact]
    public void Hibernating_cluster_is_ready_but_not_available() =>
        Assert.Equal("Ready", ListTrue(Serving with { Members = [], Conditions = [new("Ready", false, "Hibernating", "")] }));

    [Fact]
    public void Missing_approval_stalls_at_once_and_names_the_field()
    {
        var report = Block(ReconcileBlockers.NeedsApproval, approval: "17f1");

        Assert.Equal("Available Stalled", ListTrue(report));
        Assert.Contains(
            "spec.approve: \"17f1\"",
            new AppliedConditions(hasApproveField: true).TrackAndCreate(report, CreateObject(), Now)[0].Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Failed_pass_stalls_only_if_it_lasts()
    {
        Assert.Equal("Available Reconciling", ListTrue(Block(ReconcileBlockers.PassFailed), minutes: 0));
        Assert.Equal("Available Stalled", ListTrue(Block(ReconcileBlockers.PassFailed), minutes: 1));
    }

    [Fact]
    public void New_revision_is_ready_only_after_its_pods()
    {
        var report = Serving with { Members = [Serving.Members[0] with { AwaitsReadiness = true }] };

        Assert.Equal("Available Reconciling", ListTrue(report));
        Assert.Equal("Ready Available", ListTrue(report, wasCompleted: true));
    }

    [Fact]
    public void Pod_that_stays_unready_stalls()
    {
        var report = Serving with { Members = [Serving.Members[0] with { AwaitsReadiness = true }] };

        Assert.Equal(("Available Reconciling", "Available Stalled"), (ListTrue(report, minutes: 1), ListTrue(report, minutes: 15)));
    }

    [Fact]
    public void Scheduled_wait_never_stalls() =>
        Assert.All(
            [ChangeControlBlockers.MaintenanceWindow, ChangeControlBlockers.TooManyAtOnce, ChangeControlBlockers.WaveNotStarted],
            rule => Assert.Equal("Available Reconciling", ListTrue(Block(rule), minutes: 600))
        );

    [Fact]
    public void Step_that_does_not_finish_stalls() => Assert.Equal("Available Stalled", ListTrue(Changing, minutes: 15));

    [Fact]
    public void Wait_for_the_user_ends_the_release_unless_something_else_is_wrong()
    {
        var report = Changing with
        {
            Wait = new(null, HasFailingPod: false, IsLongTask: true) { AwaitsUser = true },
            Conditions = [new("Ready", false, "Importing", "")],
        };
        var rejection = new Blocker(ReconcileBlockers.ManifestUnusable, "typo", "Fix") { RefusesManifest = true };

        Assert.Equal(("Ready", "Ready"), (ListTrue(report), ListTrue(report, minutes: 600)));
        Assert.Equal("Stalled", ListTrue(report.WithBlocker(rejection)));
        Assert.Equal("Stalled", ListTrue(report.WithPendingCommit(rejection), minutes: 15));
        Assert.Equal(
            "Reconciling",
            ListTrue(report with { Conditions = report.Conditions.Add(new(Condition.Unavailable, true, "Down", "")) })
        );
    }

    [Fact]
    public void Wait_for_the_user_does_not_complete_a_delivered_spec_that_the_cluster_lacks()
    {
        var state = new OperatorState(LeadershipState.CreateAlwaysActive(TimeProvider.System), new([]));
        var delivered = new DeliveredObject(Modules.AllKinds[0], state, TimeProvider.System);
        var repository = new RepositorySnapshot("platform", "url") { PollStartedAt = long.MaxValue };

        var report = delivered.AddConditions(Changing with { Wait = new() { AwaitsUser = true } }, CreateObject(), repository);

        Assert.Equal((false, ReconcileBlockers.ManifestUnread.Id), (report.Conditions[0].Status, report.Conditions[0].Reason));
    }

    private static ClusterReport Block(BlockerRule rule, string? approval = null) =>
        Serving.WithBlocker(new(rule, "cause", "Fix") { Approval = approval }) with
        {
            BlockedSince = Now,
        };

    private static string ListTrue(ClusterReport report, bool wasCompleted = false, int minutes = 0)
    {
        var tracker = new AppliedConditions(hasApproveField: true);
        var live = CreateObject();
        if (wasCompleted)
        {
            // The completion survives a restart of the operator.
            Write(new(hasApproveField: true), Serving, live, Now);
        }

        Write(tracker, report, live, Now);
        var conditions = Write(tracker, report, live, Now.AddMinutes(minutes)).Take(4);
        return string.Join(' ', conditions.Where(condition => condition.Status == true).Select(condition => condition.Type));
    }

    private static CustomObject CreateObject() => new() { Metadata = new() { Generation = 1 } };

    private static Condition[] Write(AppliedConditions tracker, ClusterReport report, CustomObject live, DateTimeOffset now)
    {
        var conditions = tracker.TrackAndCreate(report, live, now);
        live.Status = CustomResourceRenderer.RenderStatus(report with { Conditions = conditions }, live, now);
        return [.. conditions];
    }
}
