using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Security;

/// <summary>Tests a pending member addition that every voter rejects because the voter has no connection to one of its peers.</summary>
public sealed class ConnectionTests
{
    private const string Waiting = "waiting for the voting members to reconnect so that a new member can be added";
    private const string Blocked = "blocked [voters-disconnected]: cannot add a member";
    private const string Ring =
        "orders-0 has no connection to orders-1, orders-1 has no connection to orders-2, orders-2 has no connection to orders-0";

    /// <summary>
    /// Each row contains the voter count, the number of earlier restarts, whether storage is ephemeral, whether a restart is due, and the
    /// expected decision.
    /// </summary>
    public static TheoryData<int, int, bool, bool, string> Answers =>
        new()
        {
            { 3, 0, false, false, $"{Waiting}: {Ring}" },
            { 3, 0, false, true, "step: update the operator's record: orders-1 will be restarted to restore peer connections" },
            { 3, 1, false, true, "step: update the operator's record: orders-2 will be restarted to restore peer connections" },
            { 3, 2, false, true, "step: update the operator's record: orders-1 will be restarted to restore peer connections" },
            { 3, 3, false, false, $"{Blocked}: {Ring}. The problem persists after 3 member restarts" },
            { 3, 0, true, true, $"{Blocked}: {Ring}. The operator will not restart a member, because storage is ephemeral" },
            { 2, 0, false, false, $"{Waiting}: orders-0 has no connection to orders-1" },
            { 2, 0, false, true, $"{Blocked}: orders-0 has no connection to orders-1" },
        };

    [Theory]
    [MemberData(nameof(Answers))]
    public void Missing_peer_connection_is_reported_then_repaired_then_escalated(
        int voters,
        int before,
        bool ephemeral,
        bool due,
        string expected
    )
    {
        var live = Refused(voters, ephemeral, due);

        var decision = EtcdTestStates.Next(
            EtcdTestStates.Desired(5, ephemeral),
            live with
            {
                Record = live.Record! with { Reconnects = before },
            }
        );

        Assert.StartsWith(expected, DecisionText.Format(decision, step => step.Describe(live).Sentence), StringComparison.Ordinal);
    }

    /// <summary>Deleting a pod fixes the connection but interrupts writes, so a user must make that decision.</summary>
    [Theory]
    [InlineData(2, false, "delete pod orders-1-0.* with its data.* cannot accept writes")]
    [InlineData(2, true, "resumes automatically$")]
    [InlineData(3, true, "resumes automatically$")]
    public void Remediation_suggests_pod_deletion_only_if_no_data_would_be_lost(int voters, bool ephemeral, string pattern)
    {
        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(
            EtcdTestStates.Next(EtcdTestStates.Desired(5, ephemeral), Refused(voters, ephemeral))
        );

        Assert.Matches(pattern, blocked.Cause.Remediation);
    }

    [Fact]
    public void Learner_is_added_if_one_voter_is_connected_to_all_peers()
    {
        var live = Refused(3);
        var singlePair = live with
        {
            MissingConnections = live.MissingConnections! with { Pairs = live.MissingConnections.Pairs.RemoveAt(0) },
        };

        Assert.IsType<EtcdStep.AddLearner>(Step(EtcdTestStates.Next(EtcdTestStates.Desired(5), singlePair)));
    }

    /// <summary>The operator deletes the pod even though it is up to date. The replacement pod must not be deleted again.</summary>
    [Fact]
    public void Single_follower_restarts_before_the_new_member_joins()
    {
        var desired = EtcdTestStates.Desired(5);
        var model = new EtcdModel(desired, EtcdTestStates.Hashes);
        var announced = model.ApplyTo(Refused(3), Step(EtcdTestStates.Next(desired, Refused(3))));
        Assert.Equal(new EtcdIntent.Update(1, MemberHealth.GetVersion(announced.Members[1])) { Pod = "pod-1" }, announced.Record!.Intent);

        // A disruption budget for five members requires three pods, which would block the eviction.
        Assert.Equal(new EtcdStep.ApplyShared(2), Step(EtcdTestStates.Next(desired, announced)));
        var allowed = model.ApplyTo(announced, new EtcdStep.ApplyShared(2));
        var update = Assert.IsType<EtcdStep.UpdateMember>(Step(EtcdTestStates.Next(desired, allowed)));
        Assert.Equal((1, "pod-1"), (update.Index, update.Pod));
        var joining = EtcdTestStates.Until(desired, announced, live => live.Record!.Intent is EtcdIntent.Add);
        Assert.Equal(["pod-0", "pod-1-again", "pod-2"], joining.Members.Select(m => m.Pod!.Uid));
        Assert.Equal(1, joining.Record!.Reconnects);

        var grown = EtcdTestStates.AtRest(desired, joining);
        Assert.Equal((5, 0), (grown.Members.Length, grown.Record!.Reconnects));
    }

    [Fact]
    public void Follower_that_became_leader_transfers_leadership_before_its_restart()
    {
        var desired = EtcdTestStates.Desired(5);
        var model = new EtcdModel(desired, EtcdTestStates.Hashes);
        var announced = model.ApplyTo(Refused(3), Step(EtcdTestStates.Next(desired, Refused(3))));
        var leads = EtcdModel.WithLeaderId(model.ApplyTo(announced, new EtcdStep.ApplyShared(2)), announced.Members[1].Entry!.Id);

        Assert.Equal(1, Assert.IsType<EtcdStep.MoveLeader>(Step(EtcdTestStates.Next(desired, leads))).FromIndex);
    }

    [Fact]
    public void Missing_peer_connection_does_not_block_a_newer_commit()
    {
        var desired = EtcdTestStates.Desired(3);
        var live = Refused(3);

        var freed = new EtcdModel(desired, EtcdTestStates.Hashes).ApplyTo(live, Step(EtcdTestStates.Next(desired, live)));

        Assert.Null(freed.Record!.Intent);
        Assert.Equal(3, EtcdTestStates.AtRest(desired, freed).Members.Length);
    }

    /// <summary>The new manifest may require a snapshot before any member restarts with the new version.</summary>
    [Fact]
    public void Version_change_is_accepted_after_the_reconnect_restart_finishes()
    {
        var desired = EtcdTestStates.Desired(5);
        var announced = new EtcdModel(desired, EtcdTestStates.Hashes).ApplyTo(Refused(3), Step(EtcdTestStates.Next(desired, Refused(3))));

        var newer = EtcdTestStates.Desired(5, version: "3.5.30");
        var accepted = EtcdTestStates.Until(newer, announced, live => live.Record!.Accepted == newer.Source);

        Assert.Equal((null, true), (accepted.Record!.Intent, accepted.Record.SnapshotDue));
    }

    /// <summary>
    /// Returns a cluster that is scaling up to five members and has a pending addition. Each voter has no connection to the next voter.
    /// </summary>
    private static EtcdLive Refused(int voters, bool ephemeral = false, bool due = true)
    {
        var announced = EtcdTestStates.Until(EtcdTestStates.Desired(5, ephemeral), EtcdTestStates.Running(voters, ephemeral), live =>
            live.Record!.Intent is EtcdIntent.Add
        );
        return announced with
        {
            IsSettled = true,
            MissingConnections = new(
                [.. Enumerable.Range(0, voters).Select(index => new MissingConnection(index, (index + 1) % voters))],
                RestartIsDue: due
            ),
        };
    }

    private static EtcdStep Step(Decision<EtcdStep> decision) => Assert.IsType<Decision<EtcdStep>.Act>(decision).Step;
}
