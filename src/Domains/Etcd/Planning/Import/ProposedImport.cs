using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Builds the plan for a pull request that imports an etcd cluster. The operator does not contact the source cluster before the merge.
/// Otherwise anyone who can push a branch could make the operator connect to an arbitrary address.
/// </summary>
internal static class ProposedImport
{
    public static PlanForecast Plan(EtcdDesired desired, ExternalEtcd from) =>
        new(
            desired.Cluster,
            $"{desired.Source.Path}:{desired.Source.Line}",
            desired.Source.Commit,
            [$"new cluster of size {desired.Spec.Size}, etcd {desired.Spec.Version}, imported from {from.Endpoint}"],
            [
                new(
                    '+',
                    "TakeOver",
                    desired.Cluster.Name,
                    $"import the cluster at {from.Endpoint} one member at a time, if it meets the import requirements",
                    [],
                    "none, if clients are configured with both the old and the new endpoints",
                    RiskClass.None,
                    "add a tombstone to revert the import",
                    Minor: false
                ),
            ],
            new(desired.Spec.Size, 0, 0, 0),
            ["no member fails during the change (the operator rechecks the cluster before each step that changes etcd)"],
            PlanVerdict.Changes,
            Stop: null
        )
        {
            Noun = "member",
            Warnings =
            [
                $"cannot check whether the cluster at {from.Endpoint} can be imported, because the operator does not contact that "
                    + "address until this pull request is merged. To run the check before merging, add the address to "
                    + "repositories.allow.importFrom in the operator's configuration",
            ],
        };
}
