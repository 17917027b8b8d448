using GitOpsOperator.Domains.Etcd.Live;
using static GitOpsOperator.Domains.Etcd.Live.UnresponsiveMember;

namespace GitOpsOperator.Domains.Etcd.Faults;

internal static class MemberFaults
{
    public static IEnumerable<(string Description, Func<MemberLive, MemberLive> Change)> Enumerate(MemberLive member)
    {
        if (member.Pod is not null)
        {
            // Include a stale termination message from the member's first start. The pod keeps that message, although it no longer applies.
            yield return (
                "is killed",
                target =>
                    MakeUnresponsive(target) with
                    {
                        Pod = MakeUnresponsive(target).Pod! with { TerminationMessage = "cannot fetch cluster info from peer urls" },
                    }
            );
            yield return (
                "is evicted but briefly keeps responding",
                target => target with { Pod = target.Pod! with { Terminating = true, Ready = false } }
            );
            yield return ("loses its pod", target => MakeUnresponsive(target) with { Pod = null });
            yield return ("is wiped", WithoutData);
        }

        if (member is { Pod: not null, Entry.Started: true })
        {
            yield return ("loses its node", WithoutNode);
        }

        if (member is { Pod: not null, Entry: { Started: false, IsLearner: true } })
        {
            yield return (
                "cannot be started",
                target => MakeUnresponsive(target) with { Pod = MakeUnresponsive(target).Pod! with { WaitingReason = "ErrImagePull" } }
            );
        }

        if (member.StatefulSet is not null)
        {
            yield return ("loses its StatefulSet", target => MakeUnresponsive(target) with { StatefulSet = null, Pod = null });
            yield return (
                "loses its StatefulSet and its volume",
                target => MakeUnresponsive(target) with { StatefulSet = null, Pod = null, Claim = null }
            );
            yield return ("loses its StatefulSet but keeps its pod", target => target with { StatefulSet = null });
        }

        if (member.Boot is not null)
        {
            yield return ("loses its boot ConfigMap", target => target with { Boot = null });
        }
    }

    /// <summary>
    /// Returns the member's simulated state after the member has stopped and lost its data. A member that has never run has no data to
    /// lose.
    /// </summary>
    public static MemberLive WithoutData(MemberLive member) =>
        MakeUnresponsive(member) with
        {
            Pod = MakeUnresponsive(member).Pod! with { DataLost = member.Boot is { Sealed: true } },
        };

    /// <summary>Returns the member's simulated state after its node has become unreachable. The node may never recover.</summary>
    public static MemberLive WithoutNode(MemberLive member) =>
        MakeUnresponsive(member) with
        {
            Pod = MakeUnresponsive(member).Pod! with { Node = "lost", NodeNotReadyReason = "its node is lost" },
        };
}
