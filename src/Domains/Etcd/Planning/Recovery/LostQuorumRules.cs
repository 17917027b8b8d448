using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Offers to recover a cluster that has permanently lost quorum, either from a surviving member or from a snapshot. Every recovery option
/// requires a user's approval.
/// </summary>
internal static class LostQuorumRules
{
    /// <summary>Waits, blocks or starts a recovery if the operator cannot read the etcd member list from a quorum.</summary>
    public static Decision<EtcdStep>? MembershipUnknown(EtcdPlanningContext context)
    {
        if (context.Live is not { Membership: null, Members: var members })
        {
            return null;
        }

        // The members may have stopped because their volumes are full. Expanding a volume does not require quorum.
        var silent = members.Where(MemberHealth.IsUnresponsiveForLong).ToArray();
        if (
            silent.Length > 0
            && Approved(context) is null
            && (VolumeRules.Grow(context) ?? VolumeRules.OtherTemplate(context)) is { } larger
        )
        {
            return larger;
        }

        if ((members.IsEmpty ? LossRules.NothingLeft(context) : LossRules.DataGone(context)) is { } gone)
        {
            return gone;
        }

        // The cluster has been stable for longer than an election takes, so an election cannot explain the missing etcd member list.
        if (context.Live.Settled && !members.Any(MemberHealth.IsUnresponsive))
        {
            return QuorumLost(
                context,
                $"{context.NamesOf(members)} cannot form a quorum, and the other members have no pods or volumes left"
            );
        }

        if (!silent.Any(MemberHealth.IsDown))
        {
            return silent.Length == 0 ? new Progress("a linearizable read of the member list") : RepairRules.OutOfReach(context, silent);
        }

        var cause = $"{context.NamesOf(silent)} {(silent.Length == 1 ? "has" : "have")} not responded within the grace period";
        return QuorumLost(context, $"{cause}{MemberDiagnostics.Circumstances(silent)}{AcceptanceRules.Waiting(context)}");
    }

    private static Decision<EtcdStep> QuorumLost(EtcdPlanningContext context, string cause) =>
        Approved(context)
        ?? new Blocked(
            EtcdBlockers.QuorumLost,
            $"cannot read the member list: {cause}",
            "Recover enough members to form a quorum. The operator then resumes automatically. If the manifest prevents members from "
                + "starting (nodeSelector, image, resources), correct it in Git. The operator then restarts those members"
                + Further(context)
        );

    /// <summary>Starts the recovery option that a user has approved. Returns null if no option is approved.</summary>
    public static Decision<EtcdStep>? Approved(EtcdPlanningContext context)
    {
        if (ListRecoveryOptions(context).FirstOrDefault(way => context.IsApproved(way.Digest)) is not { } approved)
        {
            return null;
        }

        return SuccessionRules.Announce(
            context,
            new(context.Desired.NewIncarnation, context.Record.NextIndex, approved.Digest, context.Accepted.Source)
            {
                OnlyWithoutQuorum = true,
                Survivor = approved.Survivor,
                From = approved.From,
            },
            approved.With
        );
    }

    /// <summary>
    /// Describes the recovery options, to be appended to an unfinished sentence. Unlike the text from <see cref="Ways"/>, this text starts
    /// with a period and has no trailing period.
    /// </summary>
    public static Remedy Further(EtcdPlanningContext context) => Offer(context) is { } offer ? $". {offer}" : Remedy.None;

    /// <summary>
    /// Describes the recovery options in complete sentences, to be appended to a suggested fix. The result is empty if there are no
    /// options.
    /// </summary>
    public static Remedy Ways(EtcdPlanningContext context) => Offer(context) is { } offer ? $" {offer}." : Remedy.None;

    /// <summary>Describes the recovery options. The text has no trailing period. Returns null if there are no options.</summary>
    private static Remedy? Offer(EtcdPlanningContext context)
    {
        var ways = ListRecoveryOptions(context).Select(way => By(way.With, way.Digest)).ToList();
        if (RestoreRequest.RestoreRefused(context) is { By.Approval: { } digest })
        {
            var source = RestoreRequest.Described(context, RestoreRequest.GetRequestedRestore(context)!);
            ways.Add(By($"{source}, as specified in spec.restore", digest));
        }

        if (ways.Count == 0)
        {
            return OtherVersion(context);
        }

        return $"If the members are permanently lost, approve a recovery in {context.Desired.Source.Path}. "
            + $"Any writes that are missing from the recovered data will be lost. {Remedy.Join(". ", ways)}. "
            + $"The remaining volumes are kept";

        static Remedy By(string with, string digest) => $"To recover from {with}, add the annotation {new BlockerFix.Approve(digest)}";
    }

    /// <summary>
    /// Returns the recovery options. The data can come from a surviving member, or from the newest snapshot on the PVC or in the object
    /// store.
    /// </summary>
    private static IEnumerable<RecoveryOption> ListRecoveryOptions(EtcdPlanningContext context)
    {
        if (Survivor(context) is { } survivor)
        {
            var source = $"the data on {context.Name(survivor.Index)} (the most up-to-date reachable member)";
            yield return new(source, DigestWith(context, survivor), Survivor: survivor.Index);
        }

        if (context.Record.Snapshot is not { } kept || NewerSnapshot(context) is not null)
        {
            yield break;
        }

        var taken = kept.Taken is { } time ? $" (taken {RestoreRequest.Shown(time)})" : "";
        if (kept.IsOn(context.Live.SnapshotClaim))
        {
            yield return new($"the snapshot {kept.File}{taken}", DigestWith(context, kept.File, kept), new(null, kept.File));
        }

        // Also offer the copy in the object store, because the snapshot PVC may be on a lost node too.
        if (kept.Object is { } name && StoreOf(context, kept) is { } store)
        {
            yield return new(
                $"the snapshot {name} in bucket {store.Bucket}",
                DigestWith(context, name, kept),
                new(null, name) { Store = store }
            );
        }
    }

    /// <summary>Returns restore instructions if the newest snapshot requires a different etcd version. Otherwise returns null.</summary>
    private static Remedy? OtherVersion(EtcdPlanningContext context)
    {
        if (NewerSnapshot(context) is not { } newer)
        {
            return null;
        }

        return $"If the members are permanently lost, restore the newest snapshot, which was taken with etcd {newer.Of}. "
            + $"Set spec.version to {newer.Of} and spec.restore to {{file: {newer.File}}}";
    }

    /// <summary>
    /// Returns the newest snapshot if its etcd minor version is newer than the version in the accepted manifest. This can happen during a
    /// downgrade. Otherwise returns null.
    /// </summary>
    private static KeptSnapshot? NewerSnapshot(EtcdPlanningContext context) =>
        context.Record.Snapshot is { } kept && kept.Of.IsOfNewerMinorThan(context.Accepted.Spec.Version) ? kept : null;

    /// <summary>
    /// Finds the responding voter with the highest applied index. A snapshot of a voter contains every entry that the voter has applied.
    /// Returns null if no voter can provide a snapshot.
    /// </summary>
    private static MemberLive? Survivor(EtcdPlanningContext context)
    {
        if (context.Accepted.Spec.Storage is not EtcdStorage.Persistent)
        {
            return null;
        }

        return context
            .Live.Members.Where(member =>
                member.Pod is { Image: not null, Terminating: false }
                && MemberHealth.VersionOf(member) is not null
                && MemberHealth.Status(member) is { IsLearner: false, NeedsUser: false }
            )
            .OrderByDescending(member => MemberHealth.Status(member)!.AppliedIndex)
            .ThenBy(member => member.Index)
            .FirstOrDefault();
    }

    /// <summary>
    /// Returns the settings for the object store that holds the snapshot. The settings in the manifest are used if they still point to the
    /// snapshot's bucket and endpoint. Otherwise the settings that were recorded with the snapshot are used.
    /// </summary>
    private static EtcdObjectStore? StoreOf(EtcdPlanningContext context, KeptSnapshot kept)
    {
        var named = context.Accepted.Spec.Backup?.Store;
        return kept.Store is { } then && (then.Bucket, then.Endpoint) != (named?.Bucket, named?.Endpoint) ? then : named;
    }

    private static string DigestWith(EtcdPlanningContext context, MemberLive survivor) =>
        context.Digests.RecoverFromMember(
            context.Record.Incarnation,
            survivor.Index,
            MemberHealth.Status(survivor)!.AppliedIndex,
            context.Live.Members.Where(member => MemberHealth.Status(member) is null).Select(member => member.Index)
        );

    private static string DigestWith(EtcdPlanningContext context, string name, KeptSnapshot kept) =>
        context.Digests.RecoverFromSnapshot(context.Record.Incarnation, name, kept);

    /// <summary>A recovery option that a user can approve for a cluster without quorum.</summary>
    /// <param name="With">The description of the data source for messages.</param>
    /// <param name="Survivor">The index of the member that provides the data, or null if the data comes from an existing snapshot.</param>
    private sealed record RecoveryOption(string With, string Digest, EtcdRestore? From = null, int? Survivor = null);
}
