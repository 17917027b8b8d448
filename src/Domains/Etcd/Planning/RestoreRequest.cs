using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Validates <c>spec.restore</c> for a running cluster, and computes the approval that the restore requires.</summary>
internal static class RestoreRequest
{
    /// <summary>
    /// Returns the restore that the manifest requests. Returns null if no restore is requested or the current cluster was already restored
    /// from the requested data.
    /// </summary>
    public static EtcdRestore? Asked(EtcdPlanningContext context) =>
        context.Record is { Accepted: { } accepted } and ({ ClusterId: not null } or { Intent: EtcdIntent.Bootstrap { IsSuccessor: true } })
        && context.Desired.Spec.Restore is { } from
        && !from.IsSameDataAs(accepted.Spec.Restore)
        && context.Desired.Spec.Storage is EtcdStorage.Persistent
            ? from
            : null;

    /// <summary>
    /// Returns the reason that a requested restore is rejected. Returns null if no restore is requested or the restore may start. A restore
    /// requires an approval, because a user who adds <c>spec.restore</c> to a running cluster may have intended a new cluster.
    /// </summary>
    public static Refused? RestoreRefused(EtcdPlanningContext context)
    {
        if (Asked(context) is not { } from)
        {
            return null;
        }

        if (Unfit(context, from) is { } unfit)
        {
            return new(unfit);
        }

        if (context.Desired.Approvals.Contains(Digest(context, from)))
        {
            return null;
        }

        return new(
            new Blocker(
                ReconcileBlockers.NeedsApproval,
                $"spec.restore puts {Described(context, from)} in the place of all that this cluster has stored, and what was written "
                    + $"since is lost{Unlisted(context, from)}; nothing of this commit is applied",
                $"If that is meant, put {Annotation(Digest(context, from))} on the document in {context.Desired.Source.Path}: the cluster "
                    + $"stops once the snapshot is restored, and comes back with it; the volumes that it has now are kept. To leave the "
                    + $"data as it is, remove spec.restore"
            )
            {
                Approval = Digest(context, from),
            }
        );
    }

    /// <summary>
    /// Returns a warning to append to a message if the cluster record does not list the requested file on the cluster's snapshot PVC. The
    /// restore is still allowed, because a user may have copied the file to the PVC.
    /// </summary>
    private static string Unlisted(EtcdPlanningContext context, EtcdRestore from)
    {
        if (!IsOnOwnClaim(context, from) || KeptSnapshots.Find(context, from) is not null)
        {
            return "";
        }

        var files = KeptSnapshot.AllOf(context.Record).Where(kept => kept.IsOn(context.Live.SnapshotClaim)).Select(kept => kept.File);
        return $"; this operator knows of no {from.File} there (it has kept: {string.Join(", ", files.DefaultIfEmpty("none"))})";
    }

    public static bool IsOnOwnClaim(EtcdPlanningContext context, EtcdRestore from) =>
        from is { Store: null, Etcd: null } && (from.Claim is null || from.Claim == context.Names.SnapshotClaim);

    /// <summary>
    /// Returns a blocker if the restored cluster could not start or would reject clients. Otherwise returns null. The check must run before
    /// the restore, because the current members are stopped before the restored cluster starts.
    /// </summary>
    public static Blocker? Unfit(EtcdPlanningContext context, EtcdRestore from)
    {
        var was = context.Accepted.Spec;
        var desired = context.Desired.Spec;
        if (context.Record.Import is not null)
        {
            return new(
                EtcdBlockers.RestoreFailed,
                "spec.restore comes while the cluster takes over another one, whose members are still in it; nothing of this commit is "
                    + "applied",
                "Remove spec.restore, and give it again once the others have left"
            );
        }

        if (was.Tls != desired.Tls || was.Clients != desired.Clients)
        {
            return new(
                EtcdBlockers.RestoreFailed,
                $"spec.restore comes with another {(was.Tls != desired.Tls ? "spec.tls" : "spec.networkPolicy")}, which members go over to "
                    + "one by one, and all of them stop for a restore; nothing of this commit is applied",
                "Make it two commits, and the second once the first is carried out"
            );
        }

        if (desired.Tls is not null && context.Live.Certificates?.Authority is { Fault: { } fault })
        {
            return new(
                EtcdBlockers.AuthorityUnusable,
                $"spec.restore needs a certificate for a new member, and none can be signed: {fault}; nothing of this commit is applied",
                $"Put Secret {desired.Tls.Outside ?? context.Names.Authority} back as it was, and it resumes automatically"
            );
        }

        return KeptSnapshots.Find(context, from) is { Of: var of } && EtcdVersionRules.CheckSnapshot(of, desired.Version) is { } other
            ? other with
            {
                Reason =
                    $"{Described(context, from)} is of etcd {of}, and spec.version is {desired.Version}: {other.Reason}; nothing of "
                    + "this commit is applied",
            }
            : AuthenticationRules.CutOff(context, was, desired)?.By;
    }

    public static string Shown(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    public static Remedy Annotation(string digest) => $"the annotation {new Cure.Approve(digest)}";

    public static string Described(EtcdPlanningContext context, EtcdRestore from) =>
        from.Describe(context.Names.SnapshotClaim)
        + (KeptSnapshots.Find(context, from) is { Taken: { } taken } ? $" of {Shown(taken)}" : "");

    /// <summary>
    /// Returns the approval digest for a restore. Snapshot file names are reused in rotation, so the digest includes the purpose and time
    /// of the snapshot. Names in an object store are never reused.
    /// </summary>
    public static string Digest(EtcdPlanningContext context, EtcdRestore from) =>
        from.Store is null && KeptSnapshots.Find(context, from) is { Taken: { } taken } kept
            ? DigestOfRestore(context, from, $" {kept.For} {taken.ToUnixTimeSeconds()}")
            : DigestOfRestore(context, from);

    public static string DigestOfRestore(EtcdPlanningContext context, EtcdRestore from, string identity = "") =>
        Digest(context, $"restore {from.Describe(context.Names.SnapshotClaim)}{identity}", "all that the cluster has stored");

    public static string Digest(EtcdPlanningContext context, string effect, string before) =>
        ApprovalDigest.Compute(
            context.Desired.Cluster,
            [context.Record.Incarnation],
            [new DataEffect(effect, before, "what was written since")],
            used: 0
        );
}
