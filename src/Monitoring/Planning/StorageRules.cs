using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.PodSpecs;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>
/// Rules for changes to immutable StatefulSet fields. To expand volumes, the operator resizes each PVC and then recreates the StatefulSet
/// without deleting its pods. If the replicas have no PVCs yet, the operator adds a PVC to one replica at a time. The operator refuses any
/// other storage change, because that change would replace the volumes.
/// </summary>
internal static class StorageRules
{
    public static Refused? RefuseStorageChange(ServerComparison context)
    {
        var desired = context.Pods.Claim;
        foreach (var shard in context.Pods.Active.Where(shard => shard.Set!.Claim is not null && !RevertsUnusedClaims(context, shard)))
        {
            var liveClaim = shard.Set!.Claim!;
            if (liveClaim.Name != desired?.Name || liveClaim.Kind != desired.Kind)
            {
                return CreateRefusal(
                    context,
                    shard,
                    $"from {DescribeClaim(liveClaim)} to {DescribeClaim(desired)}: "
                        + $"every volume in {context.Names.GetShardName(shard.Index)} would have to be replaced"
                );
            }

            // A requested size can be reduced if no volume has grown beyond the new size. This allows users to correct a typo.
            if (desired.Size < liveClaim.Size && shard.Claims.Any(claim => (claim.Capacity ?? claim.Size) > desired.Size))
            {
                return CreateRefusal(context, shard, $"from {liveClaim.Size} to {desired.Size}: Kubernetes cannot shrink volumes");
            }
        }

        return null;
    }

    /// <summary>Returns true if the manifest withdraws PVCs before any replica has received a volume.</summary>
    private static bool RevertsUnusedClaims(ServerComparison context, ShardLive shard) =>
        context.Pods.Claim is null
        && !shard.Replicas.IsEmpty
        && shard.Claims.All(claim => claim.Capacity is null)
        && shard.Replicas.All(replica => replica.DataInPod || (replica.HasNeverStarted && shard.HasUnboundClaim(replica.Ordinal)));

    public static Progress? WaitForSetDeletion(ServerComparison context) =>
        context.Pods.RunningShards.FirstOrDefault(shard => shard.Set!.Terminating) is { } terminatingShard
            ? new($"StatefulSet {context.Names.GetShardName(terminatingShard.Index)} to be deleted so that it can be recreated")
            : null;

    public static Act? ExpandClaims(ServerComparison context)
    {
        if (context.Pods.Claim is not { } desired)
        {
            return null;
        }

        return (
            from shard in context.Pods.Active
            from claim in shard.Claims
            let needsResize = claim.Size < desired.Size || IsRequestOversized(claim, desired.Size)
            where claim.Ordinal < context.Pods.GetReplicaCount(shard) && needsResize
            select new Act(new ServerStep.GrowClaim(shard.Index, claim.Ordinal, claim.Uid, claim.Size, desired.Size))
        ).FirstOrDefault();
    }

    /// <summary>
    /// Returns true if a PVC requests more than the desired size, but its actual capacity is below the desired size. This happens after a
    /// user corrects a mistyped size.
    /// </summary>
    private static bool IsRequestOversized(ReplicaClaimLive claim, Quantity desired) => claim.Capacity < desired && claim.Size > desired;

    /// <summary>
    /// Waits until Kubernetes reports the desired capacity for every volume. Some storage classes never complete an expansion.
    /// </summary>
    public static Decision<ServerStep>? WaitForExpansion(ServerComparison context)
    {
        if (context.Pods.Claim is not { } desired)
        {
            return null;
        }

        var (shard, claim) = (
            from activeShard in context.Pods.Active
            from shardClaim in activeShard.Claims
            where shardClaim.Ordinal < context.Pods.GetReplicaCount(activeShard) && shardClaim.Capacity < desired.Size
            select (activeShard, shardClaim)
        ).FirstOrDefault();
        if (claim is null)
        {
            return null;
        }

        var waitMessage = $"{context.Live.GetPodName(shard.Index, claim.Ordinal)}'s volume to grow from {claim.Capacity} to {desired.Size}";
        return claim.ExpansionError is { } error
            ? new Blocked(
                ReconcileBlockers.StorageChange,
                $"cannot expand {context.Live.GetPodName(shard.Index, claim.Ordinal)}'s volume from {claim.Capacity} to {desired.Size}: "
                    + error,
                "Restore the previous size in spec.storage, or configure the storage class to allow larger volumes. "
                    + "The operator retries automatically"
            )
            : new Progress(waitMessage);
    }

    public static Act? OrphanStatefulSet(ServerComparison context) =>
        context.Pods.RunningShards.Select(shard => OrphanStatefulSet(context, shard)).FirstOrDefault(step => step is not null) is { } step
            ? new(step)
            : null;

    /// <summary>Returns the step that deletes the shard's StatefulSet, or null if no immutable field changes.</summary>
    public static ServerStep? OrphanStatefulSet(ServerComparison context, ShardLive shard) =>
        ReceivesChanges(context, shard) && NeedsRecreation(context, shard)
            ? new ServerStep.OrphanStatefulSet(shard.Index, shard.Set!.Uid)
            {
                ChangesTemplate = !context.Pods.IsTemplateAsDesired(shard),
                Purpose = SetRules.GetUpdatePurpose(context, shard),
            }
            : null;

    /// <summary>
    /// Returns true if the operator applies changes from Git to the shard's StatefulSet or DaemonSet. A shard that the manifest no longer
    /// includes continues to receive changes until the shard is scaled to zero.
    /// </summary>
    private static bool ReceivesChanges(ServerComparison context, ShardLive shard)
    {
        var isScaledToZero = context.Desired.IsLeaving(shard) && shard.Set!.Replicas == 0;
        return shard.Index < context.Desired.Shards || (!context.Pods.IsRolledOut && !isScaledToZero);
    }

    private static bool NeedsRecreation(ServerComparison context, ShardLive shard)
    {
        var set = shard.Set!;
        var hasImmutableChange = set.ServiceName != context.Pods.ServiceName || set.PodManagement != context.Pods.PodManagement;

        // A webhook may add labels to every new StatefulSet, so compare labels only if the StatefulSet needs an update anyway.
        var hasOtherLabels =
            set.Claim?.Metadata != context.Pods.Claim?.Metadata
            && !context.Pods.IsRolledOut
            && set.Hash != context.Pods.GetSetHash(shard.Index);
        return set.Claim?.Size != context.Pods.Claim?.Size || hasOtherLabels || (hasImmutableChange && !context.Desired.OnEachNode);
    }

    private static Refused CreateRefusal(ServerComparison context, ShardLive shard, string reason) =>
        new(
            ReconcileBlockers.StorageChange,
            $"cannot change spec.storage {reason}. The pods remain unchanged",
            $"Revert spec.storage. To use the new storage settings, create a second {context.Messages.Name}"
                + (shard.Claims.All(claim => claim.Capacity is null) ? DescribePendingClaimFix(context, shard) : "")
        );

    private static string DescribePendingClaimFix(ServerComparison context, ShardLive shard) =>
        ". If the PVCs are Pending, for example because of a mistyped storage class, delete StatefulSet "
        + $"{context.Names.GetShardName(shard.Index)} with --cascade=orphan. Then delete the PVCs and their pods, so that they are "
        + "recreated from the manifest in Git";

    private static string DescribeClaim(ClaimTemplate? claim) =>
        claim is null ? "no PVCs" : $"{claim.Size} {claim.Kind} (named {claim.Name})";
}
