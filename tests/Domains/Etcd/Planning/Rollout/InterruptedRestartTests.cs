using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Domains.Etcd.Planning.Rollout;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Rollout;

/// <summary>Tests members whose pods still run although their other objects have already changed.</summary>
public sealed class InterruptedRestartTests
{
    /// <summary>The member is restarted without the safety checks only if it is cut off and the other two voters are healthy.</summary>
    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void Member_at_its_previous_peer_URL_is_restarted_if_quorum_does_not_need_it(bool isCutOff, bool isPeerDown, bool isRestarted)
    {
        var desired = EtcdTestStates.Desired(3).Changed(spec => spec with { Tls = new() });
        var live = EtcdTestStates.Until(desired, EtcdTestStates.Nothing with { Certificates = new() }, _ => false, EtcdHashes.Rendered);
        var target = desired.GetEffectiveTarget(live);
        var former = target with
        {
            Transport = target.Transport with { IsEncryptedByIndex = target.Transport.IsEncryptedByIndex.SetItem(1, false) },
        };
        var hashes = EtcdHashes.Rendered;
        live = live.With(1, member =>
            member with
            {
                Pod = member.Pod! with { SpecHash = hashes.StatefulSet(former, 1), DesiredHash = hashes.MemberSettings(former, 1) },
                Endpoint = isCutOff
                    ? new EndpointLive.Reachable(MemberHealth.GetStatus(member)! with { LeaderId = 0, ServesLinearizableReads = false })
                    : member.Endpoint,
            }
        );
        live = live.With(2, member => isPeerDown ? member.AsUnresponsive() : member) with
        {
            Record = live.Record! with { Intent = new EtcdIntent.Update(1) },
            IsSettled = false,
        };

        var next = FailedRestartRules.DecideForFailedRestart(new(desired, live, hashes, QuorumGateChecks.CheckStep));

        Assert.Equal(isRestarted, next is Decision<EtcdStep>.Act { Step: EtcdStep.UpdateMember { Index: 1 } });
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(false, false, true)]
    public void Version_of_a_member_that_is_shutting_down_does_not_block_the_cluster(bool isSetDeleted, bool isPodDeleted, bool isBlocked)
    {
        var live = EtcdTestStates
            .Running(3)
            .With(1, member =>
                member with
                {
                    StatefulSet = member.StatefulSet! with { Terminating = isSetDeleted },
                    Pod = member.Pod! with { Terminating = isPodDeleted },
                    Endpoint = new EndpointLive.Reachable(MemberHealth.GetStatus(member)! with { Version = "3.5.15" }),
                }
            );

        var next = RollingRestartRules.DecideVersionMismatchBlocker(
            new(EtcdTestStates.Desired(3), live, EtcdTestStates.Hashes, QuorumGateChecks.CheckStep)
        );

        Assert.Equal(isBlocked, next is Decision<EtcdStep>.Blocked);
    }
}
