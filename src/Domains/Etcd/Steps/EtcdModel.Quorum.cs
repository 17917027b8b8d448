using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>What a majority of the voters is needed for.</summary>
public sealed partial record EtcdModel
{
    /// <summary>A majority of the voters is up, whosever they are: clients can write.</summary>
    internal static bool HasQuorum(EtcdLive live)
    {
        var voters = live.Voters.Count() + live.ForeignVoters.Length;
        var up =
            live.Voters.Count(member => member.Endpoint is EndpointLive.Reachable)
            + live.ForeignVoters.Count(member => member.Endpoint is EndpointLive.Reachable);
        return voters > 0 && up >= Quorum.Majority(voters);
    }

    /// <summary>What can be seen of it: with no majority up nobody can read the member list.</summary>
    internal static EtcdLive Observed(EtcdLive truth) => HasQuorum(truth) || truth.Membership is null ? truth : Blind(truth);

    /// <summary>The same, of which nobody can read the member list.</summary>
    internal static EtcdLive Blind(EtcdLive truth) =>
        truth with
        {
            Membership = null,
            Import = truth.Import is { } import
                ? import with
                {
                    Members =
                    [
                        .. import.Members.Select(m =>
                            m.Status is { } status
                                ? m with
                                {
                                    Endpoint = new EndpointLive.Reachable(status with { LinearizableRead = false }),
                                }
                                : m
                        ),
                    ],
                }
                : null,
            Members =
            [
                .. truth
                    .Members.Select(m =>
                        m with
                        {
                            Entry = null,
                            Endpoint = m.Endpoint is EndpointLive.Reachable { Status: var status }
                                ? new EndpointLive.Reachable(status with { LinearizableRead = false })
                                : m.Endpoint,
                        }
                    )
                    .Where(m => MemberHealth.HasObjects(m)),
            ],
        };

    /// <summary>Whether it is done at all: etcd takes no change without a majority.</summary>
    internal static bool IsTaken(EtcdLive live, EtcdStep step) =>
        HasQuorum(live)
        || step
            is not (
                EtcdStep.AddLearner
                or EtcdStep.PromoteLearner
                or EtcdStep.RemoveMember
                or EtcdStep.MoveLeader
                or EtcdStep.EnableDowngrade
                or EtcdStep.CancelDowngrade
                or EtcdStep.RemoveForeignMember
                or EtcdStep.TakeLeadership
                or EtcdStep.HandBackLeadership
            );
}
