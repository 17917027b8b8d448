using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning.Import;

/// <summary>
/// Builds the plan for a pull request that imports an etcd cluster. The operator does not contact the source cluster before the merge.
/// Otherwise anyone who can push a branch could make the operator connect to an arbitrary address.
/// </summary>
internal static class ProposedImport
{
    public static PlanForecast CompletePlan(PlanForecast plan, EtcdDesired desired, string endpoint) =>
        plan with
        {
            Change = [$"new cluster of size {desired.Spec.Size}, etcd {desired.Spec.Version}, imported from {endpoint}"],
            Steps =
            [
                new(
                    '+',
                    "TakeOver",
                    desired.Cluster.Name,
                    $"import the cluster at {endpoint} one member at a time, if it meets the import requirements",
                    [],
                    "none, if clients are configured with both the old and the new endpoints",
                    RiskClass.None,
                    "add a tombstone to revert the import",
                    Minor: false
                )
                {
                    ImpactLevel = ImpactLevel.Conditional,
                },
            ],
            Summary = new(Add: desired.Spec.Size, Remove: 0, Replace: 0, Restart: 0),
            Verdict = PlanVerdict.Changes,
            Stop = null,
            NotChecked =
            [
                $"whether the cluster at {endpoint} can be imported, because the operator does not contact that "
                    + "address until this pull request is merged. To run the check before merging, add the address to "
                    + "repositories.allow.importFrom in the operator's configuration",
            ],
        };
}
