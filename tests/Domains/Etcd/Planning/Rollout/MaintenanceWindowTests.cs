using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Rollout;

/// <summary>Outside a maintenance window, the operator runs no disruptive steps, and pending changes do not affect clients.</summary>
public sealed class MaintenanceWindowTests
{
    public static TheoryData<string> Changes => ["another version", "a smaller size", "a deletion"];

    /// <summary>
    /// A recorded intent takes effect immediately. A member marked for restart gets the new version with its next pod, and a member marked
    /// for removal stops receiving client traffic.
    /// </summary>
    [Theory]
    [MemberData(nameof(Changes))]
    public void Members_are_unchanged_until_the_window_opens(string change)
    {
        var before = EtcdTestStates.AtRest(EtcdTestStates.Desired(3), EtcdTestStates.Running(3));
        var desired = change switch
        {
            "another version" => EtcdTestStates.Desired(3, version: "3.5.34"),
            "a smaller size" => EtcdTestStates.Desired(1),
            _ => Deleted(EtcdTestStates.Desired(3), before),
        };

        var waiting = WithoutDisruption(desired, before);

        Assert.Null(waiting.Record!.Intent);
        Assert.Null(waiting.Record.Deleted);
        Assert.Equal(before.Members, waiting.Members);
    }

    /// <summary>A started change continues outside the window, but a different change waits for the next window.</summary>
    [Theory]
    [InlineData(3, "3.5.33", false)]
    [InlineData(3, "3.5.16", true)]
    [InlineData(5, "3.5.30", true)]
    public void Commit_during_a_rollout_counts_as_started_only_if_members_already_match_it(int size, string version, bool hasStarted)
    {
        var half = EtcdTestStates.Until(EtcdTestStates.Desired(3, version: "3.5.30"), EtcdTestStates.Running(3), live =>
            live.Record is { HasStarted: true, Intent: null }
        );

        var accepted = Assert
            .IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(EtcdTestStates.Desired(size, version: version), half))
            .Step;

        Assert.Equal(hasStarted, Assert.IsType<EtcdStep.WriteRecord>(accepted).Record.HasStarted);
    }

    /// <summary>Adding members is not disruptive. The new members must run the current version until the window opens.</summary>
    [Fact]
    public void Cluster_scales_up_while_its_restarts_wait_for_the_window()
    {
        var before = EtcdTestStates.AtRest(EtcdTestStates.Desired(3), EtcdTestStates.Running(3));
        var desired = EtcdTestStates.Desired(5, version: "3.5.34");

        var waiting = WithoutDisruption(desired, before);

        Assert.Equal(5, waiting.Voters.Count(MemberHealth.IsHealthyVoter));
        Assert.All(waiting.Voters, voter => Assert.Equal(new(3, 5, 16), MemberHealth.GetVersion(voter)));
        Assert.Equal(
            5,
            EtcdTestStates.AtRest(desired, waiting).Voters.Count(voter => MemberHealth.GetVersion(voter) == new EtcdVersion(3, 5, 34))
        );
    }

    /// <summary>
    /// The second commit arrives during the last restart of an upgrade, so no member runs the version from before the rollout afterward.
    /// </summary>
    [Theory]
    [InlineData("3.5.30", "3.5.16")]
    [InlineData("3.5.30", "3.5.34")]
    [InlineData("3.5.31", "3.5.34")]
    public void Replacement_keeps_the_version_of_an_upgrade_that_a_newer_commit_has_overtaken(string overtaking, string pending)
    {
        var first = EtcdTestStates.Desired(3, version: "3.5.30").Changed(spec => spec with { ImageRepository = "registry.example/etcd" });
        var last = EtcdTestStates.Until(first, EtcdTestStates.Running(3), live =>
            live.Record is { Intent: EtcdIntent.Update { Index: var index }, Waiting.Indexes: [var only] } && index == only
        );
        var second = EtcdTestStates.Desired(3, version: overtaking);
        var accepted = EtcdTestStates.Accepting(second, last);
        var resumed = accepted with { Record = accepted.Record! with { Intent = last.Record!.Intent, SnapshotDue = false } };
        var overtaken = EtcdTestStates.Until(second, resumed, live => live.Record is { Intent: null, Waiting.Indexes.Count: 2 });
        Assert.DoesNotContain(new EtcdVersion(3, 5, 16), overtaken.Voters.Select(MemberHealth.GetVersion));
        var desired = EtcdTestStates.Desired(3, version: pending);

        var repaired = EtcdTestStates.Until(desired, EtcdTestStates.Accepting(desired, overtaken).With(0, member => member.Wiped()), live =>
            live.Voters.Any(voter => voter.Index == 3)
        );

        Assert.Equal(first.Spec.Version, MemberHealth.GetVersion(repaired.Voters.Single(voter => voter.Index == 3)));
    }

    [Fact]
    public void Disruptive_record_write_names_the_affected_member_or_cluster()
    {
        var live = EtcdTestStates.AtRest(EtcdTestStates.Desired(3), EtcdTestStates.Running(3));
        var newer = EtcdTestStates.Desired(3).Changed(spec => spec with { ImageRepository = "registry.example/etcd" });
        var accepted = EtcdTestStates.Accepting(newer, live);
        var unfounded = live with { Record = live.Record! with { ClusterId = null } };

        Assert.Equal(("orders-1", true), Of(newer, accepted));
        Assert.Equal(("orders", true), Of(Deleted(EtcdTestStates.Desired(3), live), live));
        Assert.Equal(("orders", false), Of(Deleted(EtcdTestStates.Desired(3), live), unfounded));

        static (string Subject, bool IsDisruptive) Of(EtcdDesired desired, EtcdLive live)
        {
            var step = Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(desired, live)).Step;
            var description = Assert.IsType<EtcdStep.WriteRecord>(step).Describe(live);
            return (description.Subject, description.IsDisruptive);
        }
    }

    /// <summary>The snapshot cannot be retaken while a member is down, and the upgrade must not begin with a stale snapshot.</summary>
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Stopped_member_begins_an_upgrade_only_with_a_fresh_snapshot(bool isSnapshotOld, bool begins)
    {
        var desired = EtcdTestStates.Desired(3, version: "3.5.34");
        var waiting = WithoutDisruption(desired, EtcdTestStates.Running(3));

        var decision = EtcdTestStates.Next(desired, waiting.With(1, member => member.HeldUp()) with { IsSnapshotOld = isSnapshotOld });

        Assert.Equal(begins, decision is Decision<EtcdStep>.Act);
    }

    /// <summary>An interrupted restart has updated only the StatefulSet. A new pod would run a version that was never prepared.</summary>
    [Fact]
    public void Repair_does_not_replace_a_pod_whose_StatefulSet_has_another_version()
    {
        var desired = EtcdTestStates.Desired(3, version: "3.5.34");
        var accepted = EtcdTestStates.Accepting(desired, EtcdTestStates.Running(3));
        var updated = new EtcdModel(desired, EtcdTestStates.Hashes).CreateStatefulSet(desired.ToTarget(), 1, isVoter: true);

        var stopped = accepted.With(1, member =>
            member.HeldUp(pod => pod with { WaitingReason = "no volume" }) with
            {
                StatefulSet = updated,
            }
        );

        Assert.Equal(EtcdBlockers.MemberCannotStart, EtcdTestStates.Next(desired, stopped).Blocker?.Kind);
    }

    private static EtcdDesired Deleted(EtcdDesired desired, EtcdLive live) =>
        desired with
        {
            Source = desired.Source with { Spec = desired.Spec with { MayBeDeleted = true } },
            Tombstone = live.Record!.Incarnation,
        };

    /// <summary>Returns the state that the cluster reaches without running any step that requires a maintenance window.</summary>
    private static EtcdLive WithoutDisruption(EtcdDesired desired, EtcdLive live)
    {
        var model = new EtcdModel(desired, EtcdTestStates.Hashes);
        for (var step = 0; step < 300; step++)
        {
            var decision = EtcdTestStates.Next(desired, live);
            if (decision is Decision<EtcdStep>.Act { Step: var disruptive } && !MayRun(disruptive))
            {
                decision = EtcdPlanner.DecideWhilePostponed(desired, live, EtcdTestStates.Hashes, MayRun)?.Decision;
                if (decision is null)
                {
                    return live;
                }
            }

            if (decision is not Decision<EtcdStep>.Act { Step: var next })
            {
                var later = model.Advance(live);
                if (ReferenceEquals(later, live))
                {
                    return live;
                }

                live = later;
            }
            else
            {
                live = model.ApplyTo(live, next);
            }

            bool MayRun(EtcdStep step) => !step.Describe(live).IsDisruptive;
        }

        throw new InvalidOperationException("It does not come to rest");
    }
}
