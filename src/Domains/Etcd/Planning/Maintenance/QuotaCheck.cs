using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Decides whether a database fits a quota, for restores, imports and quota reductions.</summary>
internal static class QuotaCheck
{
    /// <param name="source">The member or snapshot that has the data.</param>
    public static Blocker? CheckSize(string source, long bytes, long quota, double usableShare = 1) =>
        bytes < quota * usableShare
            ? null
            : new(
                EtcdBlockers.QuotaTooSmall,
                $"{source} stores {bytes >> 20}Mi, but the new quota is {quota >> 20}Mi, so etcd would reject writes",
                $"Set options.quotaBackendBytes to at least {EtcdVolumeSizing.Format(bytes + (bytes / 4))}, "
                    + "and raise storage.size if necessary"
            );

    /// <summary>
    /// Returns null if the snapshot fits, or if its size is still unknown. The restore pod reports the size in that case.
    /// </summary>
    public static Blocker? CheckRestore(EtcdPlanningContext context, EtcdRestore source, EtcdSpec spec, long? measuredBytes = null)
    {
        var knownBytes = measuredBytes ?? KeptSnapshots.Find(context, source)?.Bytes;
        long GetQuota() => EtcdVolumeSizing.GetQuota(spec, HasFittedQuota(context, source));
        return knownBytes is { } bytes ? CheckSize(source.Describe(context.Names.SnapshotClaim), bytes, GetQuota()) : null;
    }

    /// <summary>
    /// Returns whether a restored cluster gets the lower automatic quota, which only the cluster's own snapshots are known to fit.
    /// </summary>
    public static bool HasFittedQuota(EtcdPlanningContext context, EtcdRestore source) =>
        context.Live.Record is { FitsQuota: true }
        && (source.Claim ?? context.Names.SnapshotClaim) == context.Names.SnapshotClaim
        && KeptSnapshots.Find(context, source) is not null;
}
