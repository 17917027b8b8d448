using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Validates <c>spec.restore</c> for a running cluster, and computes the approval that the restore requires.</summary>
internal static class RestoreRequest
{
    /// <summary>
    /// Returns the restore that the manifest requests. Returns null if no restore is requested or the current cluster was already restored
    /// from the requested data.
    /// </summary>
    public static EtcdRestore? GetRequestedRestore(EtcdPlanningContext context)
    {
        var source = context.Desired.Spec.Restore;
        var clusterExists = context.Record is { ClusterId: not null } or { Intent: EtcdIntent.Bootstrap { IsSuccessor: true } };
        var isNewSource = source is not null && context.Record.Accepted is { } accepted && !source.IsSameDataAs(accepted.Spec.Restore);
        return clusterExists && isNewSource && context.Desired.Spec.Storage is MemberStorage.Persistent ? source : null;
    }

    /// <summary>
    /// Returns the reason that a requested restore is rejected. Returns null if no restore is requested or the restore may start. A restore
    /// requires an approval, because a user who adds <c>spec.restore</c> to a running cluster may have intended a new cluster.
    /// </summary>
    public static Refused? FindRefusal(EtcdPlanningContext context)
    {
        if (GetRequestedRestore(context) is not { } source)
        {
            return null;
        }

        if (FindBlocker(context, source) is { } blocker)
        {
            return new(blocker);
        }

        if (context.IsApproved(ComputeDigest(context, source)))
        {
            return null;
        }

        return new(
            new Blocker(
                ReconcileBlockers.NeedsApproval,
                $"spec.restore would replace all data in this cluster with {DescribeSource(context, source)}. Any newer data would be "
                    + $"lost{WarnIfUnlisted(context, source)}. No changes from this commit are applied",
                $"To approve the restore, {DescribeApproval(context, ComputeDigest(context, source))}. The operator then "
                    + $"restores the snapshot, stops "
                    + $"the cluster and restarts it with the restored data. The current volumes are kept. To cancel the restore, remove "
                    + $"spec.restore"
            )
            {
                Approval = ComputeDigest(context, source),
            }
        );
    }

    /// <summary>
    /// Returns a warning if the manifest requests an unknown file from the cluster's snapshot PVC. A file is unknown if the cluster record
    /// does not list it. The restore is still allowed, because a user may have copied the file to the PVC. The caller appends the warning
    /// to a message.
    /// </summary>
    private static string WarnIfUnlisted(EtcdPlanningContext context, EtcdRestore source)
    {
        if (!IsOnOwnClaim(context, source) || KeptSnapshots.Find(context, source) is not null)
        {
            return "";
        }

        var files = KeptSnapshot
            .ListAll(context.Record)
            .Where(snapshot => snapshot.IsStoredOn(context.Live.SnapshotClaim))
            .Select(snapshot => snapshot.File);
        return $". The operator has no record of {source.File} on that PVC "
            + $"(known snapshots: {string.Join(", ", files.DefaultIfEmpty("none"))})";
    }

    public static bool IsOnOwnClaim(EtcdPlanningContext context, EtcdRestore source) =>
        source is { Store: null, Etcd: null } && (source.Claim is null || source.Claim == context.Names.SnapshotClaim);

    /// <summary>
    /// Returns a blocker if the restored cluster could not start or would reject clients. Otherwise returns null. The check must run before
    /// the restore, because the current members are stopped before the restored cluster starts.
    /// </summary>
    public static Blocker? FindBlocker(EtcdPlanningContext context, EtcdRestore source)
    {
        var previous = context.Accepted.Spec;
        var desired = context.Desired.Spec;
        if (context.Record.Import is not null)
        {
            return new(
                EtcdBlockers.RestoreFailed,
                "cannot apply spec.restore while an import is in progress. No changes from this commit are applied",
                "Remove spec.restore, and add it again after all members of the source cluster have been removed"
            );
        }

        if (previous.Tls != desired.Tls || previous.Clients != desired.Clients)
        {
            return new(
                EtcdBlockers.RestoreFailed,
                $"cannot combine spec.restore with a change to "
                    + $"{(previous.Tls != desired.Tls ? "spec.tls" : "spec.networkPolicy")}. That change "
                    + "is rolled out one member at a time, but a restore stops all members. No changes from this commit are applied",
                "Make the two changes in separate commits. Merge the second commit after the first has been applied"
            );
        }

        if (desired.Tls is not null && context.Live.Certificates?.Authority is { Error: { } error })
        {
            return new(
                EtcdBlockers.AuthorityUnusable,
                $"cannot issue the member certificate that spec.restore requires: {error}. No changes from this commit are applied",
                $"Restore Secret {desired.Tls.ExternalSecret ?? context.Names.Authority}. The operator then resumes automatically"
            );
        }

        return CheckSnapshotVersion(context, source, desired)
            ?? AuthenticationRules.RejectLockout(context, previous, desired)?.Cause
            ?? QuotaCheck.CheckRestore(context, source, desired)
            ?? context.Live.PodCheck?.Rejection;
    }

    private static Blocker? CheckSnapshotVersion(EtcdPlanningContext context, EtcdRestore source, EtcdSpec desired) =>
        KeptSnapshots.Find(context, source) is { Version: var version }
        && EtcdVersionRules.CheckSnapshot(version, desired.Version) is { } blocker
            ? blocker with
            {
                Reason =
                    $"{DescribeSource(context, source)} was created by etcd {version}, but spec.version is "
                    + $"{desired.Version}: {blocker.Reason}. "
                    + "No changes from this commit are applied",
            }
            : null;

    public static string FormatTime(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    public static string DescribeSource(EtcdPlanningContext context, EtcdRestore source) =>
        source.Describe(context.Names.SnapshotClaim)
        + (KeptSnapshots.Find(context, source) is { TakenAt: { } takenAt } ? $" (taken {FormatTime(takenAt)})" : "");

    /// <summary>
    /// Returns the approval digest for a restore. Snapshot rotation reuses file names on the PVC, so the digest includes the purpose and
    /// time of the snapshot. These details are not needed for an object store, where names are never reused.
    /// </summary>
    public static string ComputeDigest(EtcdPlanningContext context, EtcdRestore source) =>
        context.Digests.HashRestore(context.Record.Incarnation, source, source.Store is null ? KeptSnapshots.Find(context, source) : null);
}
