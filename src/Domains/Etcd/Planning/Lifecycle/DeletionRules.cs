using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Deletes a cluster if its manifest has a tombstone annotation with the cluster's current UID. The operator removes client access first
/// and then deletes the members one at a time. Volumes are deleted only if the manifest requests their deletion. The cluster record is
/// kept, because it lists the deleted objects and shows which cluster the retained volumes belong to.
/// </summary>
internal static class DeletionRules
{
    public static Converged? SkipTombstonedCreation(EtcdPlanningContext context) =>
        context.Live.Record is null && context.Desired.Tombstone is not null ? new() : null;

    public static Decision<EtcdStep>? HandleTombstone(EtcdPlanningContext context)
    {
        if (context.Desired.Tombstone is not { } tombstone)
        {
            return context.Record.Deleted switch
            {
                null => ImportRules.ResumeImport(context),
                { IsRecreated: true } => RecreateCluster(context),
                _ => UndoDeletion(context),
            };
        }

        if (tombstone != context.Record.Incarnation)
        {
            return new Blocked(
                EtcdBlockers.TombstoneOfAnotherUid,
                $"cannot delete the cluster: the annotation {ClusterManifest.TombstoneAnnotation} is {ShortenForDisplay(tombstone)}, "
                    + $"but the cluster's UID is {context.Record.Incarnation}",
                $"To delete this cluster {(context.Desired.Spec.DeleteVolumes ? "and its volumes" : "but keep its volumes")}, set "
                    + $"{new BlockerFix.DeleteCluster(context.Record.Incarnation)} in {context.Desired.Source.Path}. "
                    + $"To keep the cluster, remove the annotation"
            );
        }

        return DeleteCluster(context);
    }

    private static Decision<EtcdStep>? DeleteCluster(EtcdPlanningContext context)
    {
        var members = ListExistingMembers(context);
        var haveAllMembersLeft = context is { Live: { Membership: not null, Members.IsEmpty: true }, Intent: null };
        if (ImportRules.IsReverting(context) && !haveAllMembersLeft)
        {
            return ImportRules.RevertImport(context);
        }

        // The volumes can be kept only after the data has moved to intact PVCs. A recorded rescue cannot end without the etcd member list,
        // so in that case only the pods that still hold data delay the deletion.
        var isRescuing = context.Live.Membership is null
            ? context.Live.Members.Any(VolumeHealth.IsEndangered)
            : RescueRules.IsInProgress(context);
        if (context.Record is { Deleted: null, Import: null } && !context.Desired.Spec.DeleteVolumes && isRescuing)
        {
            return null;
        }

        var volumes = context.Desired.Spec.DeleteVolumes ? members.Where(member => member.Claim is not null).ToArray() : [];
        var isRecorded =
            context.Record.Deleted is { } deletion
            && volumes.All(member => deletion.Volumes.Contains(context.Names.GetClaimName(member.Index)));
        if (!isRecorded)
        {
            return RecordDeletion(context, members, volumes);
        }

        return DeleteAllObjects(context, members, context.Desired.Spec.DeleteVolumes) ?? new Converged();
    }

    private static Decision<EtcdStep> RecordDeletion(EtcdPlanningContext context, MemberLive[] members, MemberLive[] volumes)
    {
        string[] runningNames =
        [
            .. members.Where(member => member.StatefulSet is not null).Select(member => context.GetName(member.Index)),
        ];
        return WriteRecord(
            context,
            context.Record with
            {
                Intent = context.Record.Deleted is null
                    ? BootstrapRules.GetUnfinishedBootstrap(context)
                    : context.Intent as EtcdIntent.Bootstrap,
                Import = null,
                Deleted = new(
                    [.. MergeNames(context.Record.Deleted?.Members, runningNames)],
                    [.. MergeNames(context.Record.Deleted?.Volumes, volumes.Select(member => context.Names.GetClaimName(member.Index)))]
                ),
            },
            $"the tombstone annotation in {context.Desired.Source.Path} marks this cluster"
                + (volumes.Length > 0 ? " and its volumes for deletion" : " for deletion. The volumes will be kept"),
            context.Record is { ClusterId: not null, Deleted: null } ? RecordPurpose.Deletion : RecordPurpose.Bookkeeping
        );
    }

    private static Decision<EtcdStep> RecreateCluster(EtcdPlanningContext context)
    {
        if (!context.Desired.IsFromGit)
        {
            return BlockUnreadApproval(context, "the cluster lost its data and is being recreated");
        }

        if (!LossRules.IsDiscardApproved(context))
        {
            return WriteRecord(context, context.Record with { Deleted = null }, "the approval to recreate the cluster is no longer in Git");
        }

        return DeleteAllObjects(context, ListExistingMembers(context), withVolumes: true)
            ?? BootstrapRules.StartBootstrap(context, "creating a new cluster because the previous cluster lost its data");
    }

    private static MemberLive[] ListExistingMembers(EtcdPlanningContext context)
    {
        var volumes = context.Live.RetainedVolumes.Concat(context.Desired.Tombstone is null ? [] : context.Live.FormerVolumes);
        var volumeOwners = volumes.Select(volume => new MemberLive(volume.Index) { Claim = volume.Claim });
        return [.. context.Live.Members.Where(MemberHealth.HasObjects).Concat(volumeOwners).OrderByDescending(member => member.Index)];
    }

    private static Decision<EtcdStep>? DeleteAllObjects(EtcdPlanningContext context, MemberLive[] members, bool withVolumes)
    {
        if (context.Live.Shared is { ClientServiceHash: not null } or { DisruptionBudgetHash: not null })
        {
            return new Act(new EtcdStep.DeleteShared(Peers: false));
        }

        var decision =
            ToolPod.ForSnapshot(context).Delete()
            ?? ToolPod.ForRestore(context).DeleteAndWait()
            ?? ObjectRules.DeleteObjects(context, members, withVolumes);
        return decision is null && context.Live.Shared.PeerServiceHash is not null
            ? new Act(new EtcdStep.DeleteShared(Peers: true))
            : decision;
    }

    /// <summary>
    /// Recreates a deleted cluster after a user removes the tombstone annotation from the manifest. If the volumes were kept, the cluster
    /// restarts with its data. Otherwise a new cluster is created. A new cluster is also created if the original bootstrap never completed
    /// and cannot be resumed from the cluster record.
    /// </summary>
    private static Decision<EtcdStep> UndoDeletion(EtcdPlanningContext context)
    {
        var wasNeverBootstrapped = context.Record is { ClusterId: null, Intent: null, Former: null };
        if (!context.Live.Members.Any(MemberHealth.HasObjects) || wasNeverBootstrapped)
        {
            return BootstrapRules.StartBootstrap(context, "creating a new cluster because the previous cluster was deleted");
        }

        // If any field of the manifest is rejected, the whole manifest is ignored and the cluster remains deleted.
        var record = context.Record with
        {
            Deleted = null,
            IsPartlyApplied = context.Desired.Mode == DriftMode.Report,
        };
        return VersionChangeRules.FindRefusal(context)
            ?? WriteRecord(context, record, "the tombstone annotation was removed, so the cluster will restart from its existing volumes");
    }

    private static IEnumerable<string> MergeNames(IEnumerable<string>? before, IEnumerable<string> added) =>
        (before ?? []).Union(added).Order(StringComparer.Ordinal);

    private static string ShortenForDisplay(string text)
    {
        if (text.Length == 0)
        {
            return "empty";
        }

        return text.Length <= 40 ? text : text[..40] + "…";
    }
}
