using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Builds the plan for a pull request that imports an etcd cluster, without contacting that cluster before the merge. Otherwise anyone who
/// can push a branch could make the operator connect to an arbitrary address.
/// </summary>
internal static class ProposedImport
{
    public static PlanForecast Plan(EtcdDesired desired, OtherEtcd from) =>
        new(
            desired.Cluster,
            $"{desired.Source.Path}:{desired.Source.Line}",
            desired.Source.Commit,
            [$"new cluster of size {desired.Spec.Size}, etcd {desired.Spec.Version}, which takes over the etcd at {from.Endpoint}"],
            [
                new(
                    '+',
                    "TakeOver",
                    desired.Cluster.Name,
                    $"take over the etcd at {from.Endpoint}, member by member, if it is as it has to be for that",
                    [],
                    "none, where clients know the members of both",
                    RiskClass.None,
                    "a tombstone gives it back",
                    Minor: false
                ),
            ],
            new(desired.Spec.Size, 0, 0, 0),
            ["no member fails meanwhile; before every step that changes etcd the live cluster is observed again"],
            PlanVerdict.Changes,
            Stop: null
        )
        {
            Noun = "member",
            Warnings =
            [
                $"the etcd at {from.Endpoint} is asked only after the merge, so it is not known whether it can be taken over; it is asked "
                    + "before where the operator's configuration names it (repositories.allow.importFrom)",
            ],
        };
}
