using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Decides whether the manifest in Git replaces the accepted spec.</summary>
internal static class AcceptanceRules
{
    public static Decision<ValkeyStep>? Decide(PlanningContext context)
    {
        var (desired, record) = (context.Desired, context.Record);
        var version = context.Live.Members.Select(member => member.Server?.Version).Append(record.HighestVersion).Max();
        if (version != record.HighestVersion)
        {
            return new Act(new WriteRecord(record with { HighestVersion = version }, $"a member runs {version}"));
        }

        var path = desired.Source.IsDraft ? record.Path : desired.Document.Entry.Path;
        if (record.Spec == desired.Spec)
        {
            return record.Path == path ? null : new Act(new WriteRecord(record with { Path = path }, "the manifest has moved"));
        }

        var accepted = record with
        {
            Spec = desired.Spec,
            Commit = desired.Commit,
            Path = path,
            IsApplied = false,
            Held = null,
            Operation = context.IsNew && desired.Spec.Import is { } source ? new Operation.Bootstrap(source) : record.Operation,
        };
        return Refuse(context)
            ?? RequireApprovalForEviction(context)
            ?? HoldIfWorseThanReviewed(context)
            ?? new Act(new WriteRecord(accepted, "the manifest is accepted"));
    }

    private static Decision<ValkeyStep>? Refuse(PlanningContext context)
    {
        var spec = context.Desired.Spec;
        if (context.Record.HighestVersion is { } highest && spec.Version < new Version(highest.Major, highest.Minor))
        {
            return new Refused(ValkeyBlockers.Downgrade, $"cannot downgrade from {highest} to {spec.Version}", "Revert spec.version");
        }

        if (!CanChangeStorage(context))
        {
            return new Refused(
                ReconcileBlockers.StorageChange,
                "cannot shrink the volumes, or change their type or StorageClass",
                context.IsNew
                    ? "Delete the cluster with a tombstone and deleteVolumes: true, and then remove the tombstone"
                    : "Revert spec.storage, or restore a backup into a new cluster"
            );
        }

        // A starting member loads all data, whatever maxmemory is.
        if (
            spec.Resources.Limits.TryGetValue("memory", out var limit)
            && context.Live.Members.Max(member => member.Server?.UsedMemory) >= limit.Units
        )
        {
            return new Refused(
                ValkeyBlockers.MemoryLimit,
                $"cannot restart members with a memory limit of {limit}, because they use more",
                "Revert the limit. Lower config.maxmemory or delete keys first, and then run BGREWRITEAOF on each member"
            );
        }

        if (!CanChangeSource(context))
        {
            return new Refused(
                ValkeyBlockers.HasData,
                "cannot replace the data of an existing cluster",
                "Revert spec.restore and spec.importFrom, and create a cluster with another name"
            );
        }

        return context.Live.PodCheck?.Rejection is { } rejection ? new Blocked(rejection) : null;
    }

    /// <summary>Compares with the PVCs, so that a user can withdraw an expansion that Kubernetes has rejected.</summary>
    private static bool CanChangeStorage(PlanningContext context) =>
        (context.Accepted.Storage, context.Desired.Spec.Storage) switch
        {
            (MemberStorage.Persistent before, MemberStorage.Persistent after) => before.StorageClassName == after.StorageClassName
                && (after.Size >= before.Size || !context.Live.Members.Any(member => member.Claim?.Size > after.Size)),
            var (before, after) => before == after,
        };

    /// <summary>A source can always be removed. It can be corrected until its data is in use.</summary>
    private static bool CanChangeSource(PlanningContext context)
    {
        var (before, after) = (context.Accepted, context.Desired.Spec);
        var isRestorePending = context.IsNew && before.Restore is not null;
        return (after.Restore is null || after.Restore == before.Restore || isRestorePending)
            && (after.Import is null || context.Record.Operation is Operation.Bootstrap { Import: not null });
    }

    private static Decision<ValkeyStep>? RequireApprovalForEviction(PlanningContext context)
    {
        var limit = context.Desired.Spec.Settings.GetMaxMemory();
        var fits = context.Live.HasPrimary && context.Live.Primary.Server!.UsedMemory <= limit;
        if (fits || context.Record.HighestVersion is null || limit >= context.Accepted.Settings.GetMaxMemory())
        {
            return null;
        }

        var comparison = context.Live.HasPrimary ? "is below the memory in use" : "cannot be compared with the memory in use";
        var loss = $"maxmemory ({ByteSize.Format(limit)}) {comparison}, so the primary may evict keys or reject writes";
        return context.RequireApproval(new($"maxmemory {limit}", context.Record.Commit, loss));
    }

    private static Decision<ValkeyStep>? HoldIfWorseThanReviewed(PlanningContext context)
    {
        var held = context.Record.Held?.Commit == context.Desired.Commit ? context.Record.Held : null;
        var reviewed = held?.Reviewed ?? context.Desired.Source.Reviewed;
        if (
            reviewed is null
            || context.ComputePlan is null
            || PlanReview.FindRegression(reviewed, context.ComputePlan) is not { } regression
        )
        {
            return null;
        }

        return held is null
            ? new Act(new WriteRecord(context.Record with { Held = new(context.Desired.Commit, reviewed) }, "the change is on hold"))
            : new Blocked(PlanReview.CreateBlocker(reviewed, regression));
    }
}
