namespace GitOpsOperator.Domains.Etcd.Tests.Live;

public sealed class MemberHealthTests
{
    private static readonly MemberLive Voter = EtcdTestStates.Running(3).Members[1];

    private static readonly Dictionary<string, MemberLive> Others = new()
    {
        ["serves no linearizable reads"] = WithStatus(status => status with { ServesLinearizableReads = false }),
        ["answers as another member than the one that is listed"] = WithStatus(status => status with { MemberId = status.MemberId + 1 }),
        ["takes itself for a learner"] = WithStatus(status => status with { IsLearner = true }),
        ["is listed as a learner"] = Voter with { Entry = Voter.Entry! with { IsLearner = true } },
        ["is not listed"] = Voter with { Entry = null },
        ["was told to end"] = Voter with { Pod = Voter.Pod! with { Terminating = true } },
        ["does not answer"] = Voter with { Endpoint = new EndpointLive.Unreachable(false) },
    };

    public static TheoryData<string> Names() => [.. Others.Keys];

    /// <summary>
    /// A member counts toward quorum only if it meets every condition. Omitting any condition could make the operator assume a quorum that
    /// does not exist.
    /// </summary>
    [Theory]
    [MemberData(nameof(Names))]
    public void Member_that_fails_any_single_condition_is_not_a_healthy_voter(string other)
    {
        Assert.True(MemberHealth.IsHealthyVoter(Voter));
        Assert.False(MemberHealth.IsHealthyVoter(Others[other]));
    }

    /// <summary>A joining member can log the same bootstrap error, so the error indicates data loss only for a sealed member.</summary>
    [Fact]
    public void Member_counts_as_wiped_only_if_it_is_sealed_and_down_on_a_ready_node()
    {
        var wiped = Voter.Wiped();

        Assert.True(MemberHealth.IsWiped(wiped));
        Assert.False(MemberHealth.IsWiped(wiped with { Boot = wiped.Boot! with { IsSealed = false } }));
        Assert.False(MemberHealth.IsWiped(wiped with { Pod = wiped.Pod! with { NodeNotReadyReason = "its node is lost" } }));
        Assert.False(MemberHealth.IsWiped(wiped with { Endpoint = Voter.Endpoint }));
    }

    [Theory]
    [InlineData("ready", MemberState.Unreachable, false, false)]
    [InlineData("unscheduled", MemberState.Unscheduled, true, true)]
    [InlineData("on a lost node", MemberState.NodeLost, false, true)]
    [InlineData("stuck terminating", MemberState.NodeLost, false, true)]
    [InlineData("missing", MemberState.CannotStart, true, true)]
    [InlineData("pulling its image", MemberState.CannotStart, true, true)]
    [InlineData("terminating", MemberState.Stopping, false, true)]
    [InlineData("crashing", MemberState.Crashing, true, false)]
    [InlineData("running", MemberState.Hung, false, false)]
    public void Pod_determines_the_state_of_a_member_after_the_grace_period(
        string pod,
        MemberState state,
        bool isStopped,
        bool isUnrunnable
    )
    {
        var running = Voter.Pod! with { Ready = false, Node = "node-1" };
        var member = Voter with
        {
            Endpoint = new EndpointLive.Unreachable(false) { CannotStart = true },
            Pod = pod switch
            {
                "ready" => running with { Ready = true },
                "unscheduled" => running with { Node = null, Phase = PodPhase.Pending, NodeNotReadyReason = "no node fits" },
                "on a lost node" => running with { NodeNotReadyReason = "its node is lost" },
                "stuck terminating" => running with { Terminating = true, StuckOnNode = "node-1" },
                "missing" => null,
                "pulling its image" => running with { WaitingReason = "its container has not started" },
                "terminating" => running with { Terminating = true, WaitingReason = "its pod is terminating" },
                "crashing" => running with { Problem = "etcd exited with code 1" },
                _ => running,
            },
        };

        Assert.Equal(state, MemberHealth.GetState(member));
        Assert.Equal((isStopped, isUnrunnable), (MemberHealth.IsStopped(member), MemberHealth.IsUnrunnable(member)));
        Assert.Equal(MemberState.Starting, MemberHealth.GetState(member with { Endpoint = new EndpointLive.Unreachable(false) }));
        Assert.Equal(MemberState.Responding, MemberHealth.GetState(member with { Endpoint = Voter.Endpoint }));
    }

    private static MemberLive WithStatus(Func<EndpointStatus, EndpointStatus> otherwise) =>
        Voter with
        {
            Endpoint = new EndpointLive.Reachable(otherwise(MemberHealth.GetStatus(Voter)!)),
        };
}
