namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Rollout;

public sealed class RestartAdviceTests
{
    [Theory]
    [InlineData(1, null, false)]
    [InlineData(1, PodPhase.Running, false)]
    [InlineData(2, PodPhase.Running, false)]
    [InlineData(3, null, false)]
    [InlineData(3, PodPhase.Pending, false)]
    [InlineData(3, PodPhase.Running, true)]
    public void Advice_deletes_a_PVC_only_if_etcd_has_run_and_a_quorum_has_the_data(int size, PodPhase? phase, bool deletes)
    {
        var blocker = EtcdTestStates.Next(EtcdTestStates.Desired(size, version: "3.6.12"), FailRestart(size, phase)).Blocker!;

        Assert.Equal(EtcdBlockers.UpdateFailed, blocker.Kind);
        Assert.Equal(deletes, blocker.Remediation.Contains("delete", StringComparison.Ordinal));
    }

    [Fact]
    public void Recovery_advice_replaces_an_existing_approval()
    {
        var desired = EtcdTestStates.Desired(2, version: "3.6.12") with { Approvals = ["0123456789abcdef"] };

        var blocker = EtcdTestStates.Next(desired, FailRestart(2, PodPhase.Running)).Blocker!;

        Assert.Contains("replace the approval annotation with", blocker.Remediation, StringComparison.Ordinal);
    }

    /// <param name="phase">The phase of the restarted member's pod, or null if it has no pod.</param>
    private static EtcdLive FailRestart(int size, PodPhase? phase)
    {
        var live = EtcdTestStates.Running(size, version: "3.6.12");
        live = live with { Record = live.Record! with { Intent = new EtcdIntent.Update(size - 1, new(3, 6, 12)) } };
        return (size < 3 ? EtcdModel.WithoutMembership(live) : live).With(size - 1, Fail);

        MemberLive Fail(MemberLive member) =>
            member.AsUnresponsive(beyondGrace: true) with
            {
                Pod = phase is null ? null : member.Pod! with { Phase = phase.Value, Ready = false, Problem = "it fails" },
            };
    }
}
