using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Decides whether the manifest in Git replaces the accepted spec, and whether its rollout may continue.</summary>
internal static class AcceptanceRules
{
    public static Decision<ValkeyStep>? Decide(PlanningContext context)
    {
        if (RecordObservations(context) is { } update)
        {
            return new Act(update);
        }

        var (desired, record) = (context.Desired, context.Record);
        var path = desired.Source.IsDraft ? record.Path : desired.Manifest.Entry.Path;
        if (record.Spec == desired.Spec && record.Path != path)
        {
            return new Act(new WriteRecord(record with { Path = path }, "the manifest has moved"));
        }

        if (record.Spec == desired.Spec)
        {
            // A change can wait for days, while the data grows or the primary fails over.
            return context.KeepsDrift ? null : DataChecks.Check(context, desired.Spec);
        }

        var accepted = record with
        {
            Spec = desired.Spec,
            Commit = desired.Commit,
            Path = path,
            IsApplied = false,
            HeldMaxMemory = DataChecks.FindHeldMaxMemory(context, desired.Spec),
            Held = null,
            Operation = context.IsNew && desired.Spec.Import is { } source ? new Operation.Bootstrap(source) : record.Operation,
        };

        // The steps repeat the checks, so a pending approval need not keep out another repair, such as a larger volume.
        var affectsData = record.Spec.Settings != desired.Spec.Settings || record.ChangesPods(desired.Spec);
        return Refuse(context)
            ?? ProtectRestore(context)
            ?? ProtectImportedData(context)
            ?? (affectsData ? DataChecks.Check(context, desired.Spec) : null)
            ?? HoldIfWorseThanReviewed(context)
            ?? new Act(new WriteRecord(accepted, "the manifest is accepted"));
    }

    /// <summary>Stores the facts on which the checks of a later manifest depend.</summary>
    private static WriteRecord? RecordObservations(PlanningContext context)
    {
        var (live, record) = (context.Live, context.Record);
        var version = live
            .Members.Where(member => member == live.Primary || (member.Index == live.Routed && member.Server is { IsPrimary: true }))
            .Max(member => member.Server is { IsLoading: false } and ({ IsPrimary: true } or { Keys: > 0 }) ? member.Server.Version : null);
        if (!live.HasNothingToLose && version > record.HighestVersion)
        {
            return new(record with { HighestVersion = version }, $"the primary runs {version}");
        }

        // The release waits for a restarting member, so that the settings are applied in the order of the plan.
        var isRestarting = !live.Members.All(member => live.IsHealthy(member) || member.HasLastingFailure);
        var mayRaise = record.HeldMaxMemory is not null && !isRestarting && DataChecks.FindHeldMaxMemory(context, record.Spec) is null;
        return mayRaise ? new(record with { HeldMaxMemory = null }, "the members get a higher maxmemory") : null;
    }

    private static Decision<ValkeyStep>? Refuse(PlanningContext context)
    {
        if (!CanChangeStorage(context))
        {
            return new Refused(
                ReconcileBlockers.StorageChange,
                "cannot shrink the volumes, or change their type or StorageClass",
                context.IsNew
                    ? "If no data is needed, or its source still has it, "
                        + "delete the cluster with a tombstone and deleteVolumes: true, and then remove the tombstone"
                    : "Revert spec.storage, or restore a backup into a new cluster"
            );
        }

        if (!context.IsNew && context.Desired.Spec.CountDatabases() < context.Accepted.CountDatabases())
        {
            return new Refused(
                ValkeyBlockers.HasData,
                "cannot reduce the number of databases, because a member could no longer load its files",
                $"Set config.databases to at least {context.Accepted.CountDatabases()}"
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

        if (WouldCutOffClients(context))
        {
            return new Refused(
                ReconcileBlockers.ClientsCutOff,
                "cannot switch directly between plaintext and required TLS, because neither clients nor replicas could connect",
                "Set tls: {client: {mode: Allowed}}, wait for Converged, and switch the clients. Then commit this change again"
            );
        }

        // A rejection that concerns only a pending restart must not block repairs, such as a larger volume.
        var next = context.Desired.Spec;
        var needsCheck = next.Size > context.Accepted.Size || context.Record.ChangesPods(next) || context.Accepted.ChangesSecrets(next);
        return context.Live.PodCheck switch
        {
            _ when !needsCheck => null,
            { Rejection: { } rejection } => new Blocked(rejection),
            _ => context.Live.Members.Any(member => member.IsDown) ? null : PodStartChecks.WaitForDryRun(context),
        };
    }

    private static bool WouldCutOffClients(PlanningContext context)
    {
        var next = context.Desired.Spec.TlsMode;
        var inUse = context.Live.Members.Select(member => member.Pod?.Tls ?? context.Accepted.TlsMode).Append(context.Accepted.TlsMode);
        return !context.IsNew && next != TlsMode.Allowed && inUse.Any(mode => mode != TlsMode.Allowed && mode != next);
    }

    /// <summary>Only the restore can replace a file that the server cannot load, so a restore cannot be cancelled.</summary>
    private static Decision<ValkeyStep>? ProtectRestore(PlanningContext context) =>
        context switch
        {
            not { IsNew: true, Accepted.Restore: not null, Desired.Spec.Restore: null } => null,
            { Live.Primary: { IsOverdue: false, Server: null or { IsLoading: true } } } => new Progress("the restore to finish"),
            _ => new Refused(
                ValkeyBlockers.HasData,
                "cannot remove spec.restore before the cluster serves",
                "Add the field again, or name another file. To start empty, delete the cluster with a tombstone and deleteVolumes: true"
            ),
        };

    /// <summary>The copy is the only one if its source has failed.</summary>
    private static Decision<ValkeyStep>? ProtectImportedData(PlanningContext context) =>
        context
            is {
                Record.Operation: Operation.Bootstrap { Import: { } before },
                Desired.Spec.Import: { } after,
                Live.HasNothingToLose: false
            }
        && $"{before}" != $"{after}"
            ? context.RequireApproval(
                new($"import {after}", $"{before}", $"importing {after} erases the data that was copied from {before}")
            )
            : null;

    /// <summary>Compares with the PVCs, so that a user can withdraw an expansion that Kubernetes or the driver has rejected.</summary>
    private static bool CanChangeStorage(PlanningContext context) =>
        (context.Accepted.Storage, context.Desired.Spec.Storage) switch
        {
            (MemberStorage.Persistent before, MemberStorage.Persistent after) => before.StorageClassName == after.StorageClassName
                && (after.Size >= before.Size || !(context.Live.Members.Min(member => member.Claim?.Capacity?.Units) > after.Size.Units)),
            var (before, after) => before == after,
        };

    /// <summary>A source can be corrected until its data is in use.</summary>
    private static bool CanChangeSource(PlanningContext context)
    {
        var (before, after) = (context.Accepted, context.Desired.Spec);
        var isRestorePending = context.IsNew && before.Restore is not null;
        return (after.Restore is null || after.Restore == before.Restore || isRestorePending)
            && (after.Import is null || context.Record.Operation is Operation.Bootstrap { Import: not null });
    }

    private static Decision<ValkeyStep>? HoldIfWorseThanReviewed(PlanningContext context)
    {
        var heldCommit = context.Record.Held?.Commit == context.Desired.Commit ? context.Record.Held : null;
        var reviewedPlan = heldCommit?.Reviewed ?? context.Desired.Source.Reviewed;
        var hold = context.ComputePlan is null ? null : ReviewHold.Decide(reviewedPlan, context.ComputePlan);
        if (hold is null)
        {
            return null;
        }

        return heldCommit is null
            ? new Act(new WriteRecord(context.Record with { Held = new(context.Desired.Commit, hold.Reviewed) }, "the change is on hold"))
            : new Blocked(hold.Blocker);
    }
}
