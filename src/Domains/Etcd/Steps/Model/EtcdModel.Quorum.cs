using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Models the operations that require quorum.</summary>
public sealed partial record EtcdModel
{
    /// <summary>
    /// Returns whether a majority of the voters is up, so that clients can write. Voters of an imported cluster are included.
    /// </summary>
    internal static bool HasQuorum(EtcdLive live)
    {
        var voters = live.Voters.Count() + live.ForeignVoters.Length;
        var up =
            live.Voters.Count(member => member.Endpoint is EndpointLive.Reachable)
            + live.ForeignVoters.Count(member => member.Endpoint is EndpointLive.Reachable);
        return voters > 0 && up >= Quorum.Majority(voters);
    }

    /// <summary>
    /// Returns the cluster state as the operator would observe it. Without quorum, the operator cannot read the etcd member list.
    /// </summary>
    internal static EtcdLive Observed(EtcdLive truth) => HasQuorum(truth) || truth.Membership is null ? truth : Blind(truth);

    /// <summary>Returns the cluster state as the operator observes it when the etcd member list cannot be read.</summary>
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

    /// <summary>
    /// Returns whether etcd would accept the step. Membership changes, leadership transfers and downgrade requests require quorum.
    /// </summary>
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
