using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Drifts;

/// <summary>Reports PVCs that were expanded, deleted or left over. The operator cannot revert any of these changes safely.</summary>
internal sealed class ClaimDrift(KubernetesView view, ClusterKey cluster)
{
    public IEnumerable<DriftFact> CompareSize(ExpectedClaim expected)
    {
        var liveSize = view.Claims.Find(cluster.Namespace, expected.Name) is { } claim ? ClaimRequest.GetSize(claim) : null;
        if (expected.Size < liveSize)
        {
            yield return new(
                expected.Target,
                "spec.resources.requests.storage",
                DriftClass.Immutable,
                $"{expected.Size}",
                $"{liveSize}",
                null,
                Reverts: false,
                "not reverted, because Kubernetes cannot shrink a volume. Update spec.storage.size in Git so that new members match"
            );
        }
    }

    public IEnumerable<DriftFact> FindDeleted(ExpectedPod expected)
    {
        var pod = view.Pods.Find(cluster.Namespace, expected.Name);
        if (!expected.ReportsDeletedClaims || pod is null || pod.DeletionTimestamp() is not null)
        {
            return [];
        }

        var action = $"cannot be reverted. The data is lost when pod {pod.Name()} is deleted";
        return from volume in pod.Spec?.Volumes ?? []
            let name = volume.PersistentVolumeClaim?.ClaimName
            where name is not null && view.Claims.Find(cluster.Namespace, name)?.DeletionTimestamp() is not null
            select ObjectDrift.DescribeMissing($"PersistentVolumeClaim/{name}", action) with
            {
                Live = "being deleted",
            };
    }

    public IEnumerable<DriftFact> FindSurplus(MemberClaims expected) =>
        from claim in view.Claims.Objects.ListByPrefix(cluster.Namespace, expected.Name).Select(entry => entry.Value)
        where !claim.Name().EndsWith("-0", StringComparison.Ordinal) && claim.GetLabel(ObjectLabels.Member) is not null
        where claim.GetLabel(ObjectLabels.Cluster) == cluster.Name && Ownership.IsOwned(claim.Metadata, expected.Owner)
        select DescribeUnused(claim.Name()) with
        {
            Class = DriftClass.Drift,
            IsAddition = true,
        };

    public DriftFact DescribeUnused(string name)
    {
        var action = $"kept, although no member uses it. To delete it and its data, run: kubectl -n {cluster.Namespace} delete pvc {name}";
        return new($"PersistentVolumeClaim/{name}", "", DriftClass.Foreign, null, "present", null, Reverts: false, action);
    }
}
