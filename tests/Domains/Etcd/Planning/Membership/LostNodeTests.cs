using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Membership;

/// <summary>Tests clusters that keep quorum while several members have lost their nodes.</summary>
public sealed class LostNodeTests
{
    private static readonly EtcdDesired Five = EtcdTestStates.Desired(5);

    [Fact]
    public void Members_on_the_same_lost_node_are_replaced_sequentially_with_one_approval()
    {
        var lost = Lost(EtcdTestStates.Running(5), 1, 3);
        var blocked = Blocked(Five, lost);

        Assert.Equal("member-without-node", blocked.Rule);
        Assert.StartsWith("orders-1, orders-3 are not running: its node node-2 is not ready", blocked.Reason, StringComparison.Ordinal);
        var approved = Five with { RepositoryApprovals = [Digests(blocked)] };
        var fewest = 5;
        var after = EtcdTestStates.Until(approved, lost, live =>
        {
            fewest = Math.Min(fewest, live.Voters.Count());
            return false;
        });
        Assert.Equal([0, 2, 4, 5, 6], after.Members.Select(m => m.Index));
        Assert.Equal(3, fewest);

        var later = lost.With(1, m => m with { Pod = m.Pod! with { OutageId = "node-2 later" } })
            .With(3, m => m with { Pod = m.Pod! with { OutageId = "node-2 later" } });
        Assert.NotEqual(Digests(blocked), Digests(Blocked(approved, later)));
    }

    [Fact]
    public void Unscheduled_members_each_require_their_own_approval()
    {
        var lost = EtcdTestStates
            .Running(5)
            .With(1, m => m.HeldUp(pod => pod with { NodeNotReadyReason = "no node takes its pod" }))
            .With(3, m => m.HeldUp(pod => pod with { NodeNotReadyReason = "no node takes its pod" }));
        var digests = Digests(Blocked(Five, lost)).Split(", ");

        Assert.Equal(2, digests.Length);
        var oneApproved = EtcdTestStates.AtRest(Five with { Approvals = [digests[1]] }, lost);
        Assert.Equal([0, 1, 2, 4], oneApproved.Members.Select(m => m.Index));
        Assert.Equal([0, 2, 4, 5, 6], EtcdTestStates.AtRest(Five with { Approvals = [.. digests] }, lost).Members.Select(m => m.Index));
    }

    [Fact]
    public void Pod_stuck_on_an_abandoned_node_is_force_deleted()
    {
        var lost = Lost(EtcdTestStates.Running(3), 1);
        var approved = EtcdTestStates.Desired(3) with { Approvals = [Digests(Blocked(EtcdTestStates.Desired(3), lost))] };
        var left = EtcdTestStates.Until(approved, lost, live =>
            live.Members.Any(m => m is { Index: 1, Entry: null, StatefulSet.Terminating: true })
        );

        var stuck = left.With(1, m => m with { Pod = m.Pod! with { Terminating = true, StuckOnNode = "node-2" } });

        Assert.Equal(
            new EtcdStep.GiveUpPod(1, stuck.Members.Single(m => m.Index == 1).Pod!.Uid),
            Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(approved, stuck)).Step
        );
    }

    [Fact]
    public void Disruption_budget_ignores_an_unschedulable_new_member()
    {
        var joining = EtcdTestStates.Until(Five, EtcdTestStates.Running(3), live =>
            live.Members.Any(m => m is { Index: 3, StatefulSet: not null })
        );
        Assert.Equal("min 3", joining.Shared.DisruptionBudgetHash);

        var held = joining.With(3, m => m.HeldUp(pod => pod with { NodeNotReadyReason = "no node takes its pod" }));

        Assert.Equal(new EtcdStep.ApplyShared(2), Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(Five, held)).Step);
    }

    [Fact]
    public void Ephemeral_cluster_that_lost_a_majority_is_recreated_after_approval()
    {
        var desired = EtcdTestStates.Desired(3, ephemeral: true);
        var wiped = EtcdModel.WithoutMembership(EtcdTestStates.Running(3, ephemeral: true).With(1, m => m.Wiped()).With(2, m => m.Wiped()));
        var blocked = Blocked(desired, wiped);

        Assert.Equal("ephemeral-data-gone", blocked.Rule);
        var after = EtcdTestStates.AtRest(desired with { Approvals = [Digests(blocked)], NewIncarnation = "incarnation-2" }, wiped);
        Assert.Equal(("incarnation-2", 3), (after.Record!.Incarnation, after.Voters.Count(MemberHealth.IsHealthyVoter)));

        // A member that is only unresponsive may return with its data, so the operator waits for it.
        var oneWiped = EtcdModel.WithoutMembership(
            EtcdTestStates.Running(3, ephemeral: true).With(1, m => m.Wiped()).With(2, m => m.AsUnresponsive(true))
        );
        Assert.Equal("quorum-lost", Blocked(desired, oneWiped).Rule);
    }

    private static EtcdLive Lost(EtcdLive live, params int[] members) =>
        members.Aggregate(live, (before, index) =>
            before.With(index, m =>
                m.HeldUp(pod =>
                    pod with
                    {
                        Node = "node-2",
                        NodeNotReadyReason = "its node node-2 is not ready",
                        OutageId = "node-2 since noon",
                    }
                )
            )
        );

    private static Blocker Blocked(EtcdDesired desired, EtcdLive live) =>
        Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(desired, live)).Cause;

    private static string Digests(Blocker blocked) => blocked.Remediation.Split('"')[1];
}
