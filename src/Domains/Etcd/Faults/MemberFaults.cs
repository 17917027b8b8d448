using static GitOpsOperator.Domains.Etcd.Live.Facts.UnresponsiveMember;

namespace GitOpsOperator.Domains.Etcd.Faults;

internal static class MemberFaults
{
    public static IEnumerable<(string Description, Func<MemberLive, MemberLive> Change)> ListPossibleFaults(MemberLive member)
    {
        if (member.Pod is not null)
        {
            yield return ("is killed", WithKilledProcess);
            yield return ("is evicted but briefly keeps responding", WithTerminatingPod);
            yield return ("loses its pod", targetMember => MakeUnresponsive(targetMember) with { Pod = null });
            yield return ("is wiped", WithoutData);
        }

        if (member is { Pod: not null, Entry.Started: true })
        {
            yield return ("loses its node", WithoutNode);
        }

        if (member is { Pod: not null, Entry: { Started: false, IsLearner: true } })
        {
            yield return ("cannot be started", WithImagePullError);
        }

        if (member.StatefulSet is not null)
        {
            yield return ("loses its StatefulSet", targetMember => MakeUnresponsive(targetMember) with { StatefulSet = null, Pod = null });
            yield return ("loses its StatefulSet and its volume", targetMember =>
                MakeUnresponsive(targetMember) with
                {
                    StatefulSet = null,
                    Pod = null,
                    Claim = null,
                }
            );
            yield return ("loses its StatefulSet but keeps its pod", targetMember => targetMember with { StatefulSet = null });
        }

        if (member.Boot is not null)
        {
            yield return ("loses its boot ConfigMap", targetMember => targetMember with { Boot = null });
        }
    }

    /// <summary>
    /// Returns the member's simulated state after the member has stopped and lost its data. A member that has never run has no data to
    /// lose.
    /// </summary>
    public static MemberLive WithoutData(MemberLive member)
    {
        var stoppedMember = MakeUnresponsive(member);
        return stoppedMember with { Pod = stoppedMember.Pod! with { IsDataLost = member.Boot is { IsSealed: true } } };
    }

    /// <summary>Returns the member's simulated state after its node has become unreachable. The node may never recover.</summary>
    public static MemberLive WithoutNode(MemberLive member)
    {
        var stoppedMember = MakeUnresponsive(member);
        return stoppedMember with { Pod = stoppedMember.Pod! with { Node = "lost", NodeNotReadyReason = "its node is lost" } };
    }

    private static MemberLive WithKilledProcess(MemberLive member)
    {
        // The pod keeps the termination message from the member's first start, although that message no longer applies.
        const string StaleMessage = "cannot fetch cluster info from peer urls";
        var stoppedMember = MakeUnresponsive(member);
        return stoppedMember with { Pod = stoppedMember.Pod! with { TerminationMessage = StaleMessage } };
    }

    private static MemberLive WithTerminatingPod(MemberLive member) =>
        member with
        {
            Pod = member.Pod! with { Terminating = true, Ready = false },
        };

    private static MemberLive WithImagePullError(MemberLive member)
    {
        var stoppedMember = MakeUnresponsive(member);
        return stoppedMember with { Pod = stoppedMember.Pod! with { WaitingReason = "ErrImagePull" } };
    }
}
