using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Reconcile.Objects.Drifts;

/// <summary>Reports PVCs that were expanded, deleted or left over. The operator cannot revert any of these changes safely.</summary>
internal sealed class ClaimDrift(KubernetesView view, ClusterKey cluster)
{
    private static readonly FieldPath SpecPath = FieldPath.Root.WithField("spec");
    private static readonly FieldPath SizePath = SpecPath.WithField("resources").WithField("requests").WithField("storage");

    public IEnumerable<DriftFact> CompareSize(ExpectedClaim expected)
    {
        var claim = view.Claims.Find(cluster.Namespace, expected.Name);
        var liveSize = ClaimRequest.GetSize(claim);
        if (expected.Size < liveSize)
        {
            yield return new(
                expected.Target,
                $"{SizePath}",
                DriftClass.Immutable,
                Git: $"{expected.Size}",
                Live: $"{liveSize}",
                FindSizeEditor(claim!),
                Reverts: false,
                Action: "not reverted, because Kubernetes cannot shrink a volume. "
                    + $"Update {expected.SizeField} in the manifest so that new members match"
            )
            {
                LinesToKeep = [new(expected.SizeField, $"{liveSize}")],
            };
        }
    }

    public bool WasExpandedManually(ExpectedClaim expected) =>
        view.Claims.Find(cluster.Namespace, expected.Name) is { } claim
        && ClaimRequest.GetCapacity(claim) >= expected.Size
        && FindSizeEditor(claim) is not null;

    /// <summary>The controller that created the PVC owns its access modes, and also its size until the first expansion.</summary>
    private static FieldActor? FindSizeEditor(V1PersistentVolumeClaim claim)
    {
        var owners = new FieldOwners(claim.Metadata);
        var sizeManager = owners.FindOtherManager(SizePath);
        return sizeManager == owners.FindOtherManager(SpecPath.WithField("accessModes")) ? null : sizeManager;
    }

    public IEnumerable<DriftFact> FindDeletedClaims(ExpectedPod expected)
    {
        var pod = view.Pods.Find(cluster.Namespace, expected.Name);
        if (!expected.ReportsDeletedClaims || pod is null || pod.DeletionTimestamp() is not null)
        {
            yield break;
        }

        var action = $"cannot be reverted. The data is lost when pod {pod.Name()} is deleted";
        var claimNames = (pod.Spec?.Volumes ?? []).Select(volume => volume.PersistentVolumeClaim?.ClaimName).OfType<string>();
        foreach (var claimName in claimNames)
        {
            var claim = view.Claims.Find(cluster.Namespace, claimName);
            if (claim?.DeletionTimestamp() is not null)
            {
                var missingClaimFact = ObjectDrift.CreateMissingObjectFact($"PersistentVolumeClaim/{claimName}", action);
                yield return missingClaimFact with
                {
                    Live = "being deleted",
                };
            }
        }
    }

    public IEnumerable<DriftFact> FindSurplusClaims(MemberClaims expected)
    {
        foreach (var (_, claim) in view.Claims.Objects.ListByPrefix(cluster.Namespace, expected.Name))
        {
            var isFirstReplica = claim.Name().EndsWith("-0", StringComparison.Ordinal);
            if (!isFirstReplica && IsMemberClaim(claim, expected.Owner))
            {
                var unusedClaimFact = DescribeUnusedClaim(claim.Name());
                yield return unusedClaimFact with
                {
                    Class = DriftClass.Drift,
                    IsAddition = true,
                };
            }
        }
    }

    private bool IsMemberClaim(V1PersistentVolumeClaim claim, OwnerId owner) =>
        claim.GetLabel(ObjectLabels.Member) is not null
        && claim.GetLabel(ObjectLabels.Cluster) == cluster.Name
        && Ownership.IsOwned(claim.Metadata, owner);

    public DriftFact DescribeUnusedClaim(string claimName)
    {
        var action =
            $"kept, although no member uses it. To delete it and its data, run: kubectl -n {cluster.Namespace} delete pvc {claimName}";
        return new(
            $"PersistentVolumeClaim/{claimName}",
            Path: "",
            DriftClass.Foreign,
            Git: null,
            Live: "present",
            Actor: null,
            Reverts: false,
            action
        );
    }
}
