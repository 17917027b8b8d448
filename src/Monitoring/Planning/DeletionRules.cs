using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>
/// Deletes a cluster whose manifest has a tombstone with the cluster's UID. The configuration is kept together with the PVCs, because it
/// records the version and the retention of their data.
/// </summary>
internal static class DeletionRules
{
    public static Decision<ServerStep>? DecideForTombstone(ServerComparison context)
    {
        var (desired, live) = (context.Desired, context.Live);
        if (desired.Tombstone is not { } tombstone)
        {
            return null;
        }

        if (live.OtherOperator is not null)
        {
            return new Refused(
                ServerBlockers.DeletionUnsafe,
                $"cannot delete the workloads of prometheus-operator: {string.Join(", ", live.ListUpstreamSets())}",
                "Remove the tombstone until the takeover has finished, or delete the server with prometheus-operator"
            );
        }

        if (live.Uid is not { } uid)
        {
            return new Converged();
        }

        var deletesVolumes = desired.Source.DeletesVolumes;
        if (Tombstones.FindUidMismatch(tombstone, uid, deletesVolumes, desired.Source.Entry.Path) is { } mismatch)
        {
            return new Blocked(mismatch);
        }

        return deletesVolumes ? DecideNextDeletion(live.DeletableObjects) ?? new Converged() : DecideDeletionWithoutVolumes(live);
    }

    private static Decision<ServerStep> DecideDeletionWithoutVolumes(ServersLive live)
    {
        if (live.DeletableObjects.FirstOrDefault(candidate => candidate is { OwnsClaims: true, IsTerminating: false }) is { } set)
        {
            return new Refused(
                ServerBlockers.DeletionUnsafe,
                $"cannot keep the PVCs, because {set.Target} has persistentVolumeClaimRetentionPolicy.whenDeleted: Delete",
                "To delete the data, set spec.deleteVolumes: true. To keep it, remove the tombstone until the policy is Retain"
            );
        }

        if (!live.DeletableObjects.Any(candidate => candidate.IsClaim))
        {
            return DecideNextDeletion(live.DeletableObjects) ?? new Converged();
        }

        var deletion = DecideNextDeletion(live.DeletableObjects.Where(candidate => candidate is { IsClaim: false, HoldsFiles: false }));
        return deletion ?? (live.HasUnrecordedDeletion ? new Act(new ServerStep.RecordDeletion()) : new Converged());
    }

    private static Decision<ServerStep>? DecideNextDeletion(IEnumerable<ServerObject> objects) =>
        objects.FirstOrDefault() switch
        {
            null => null,
            { IsTerminating: true } next => new Progress(WaitKind.Deletion, $"the deletion of {next.Target}"),
            var next => new Act(new ServerStep.DeleteObject(next)),
        };
}
