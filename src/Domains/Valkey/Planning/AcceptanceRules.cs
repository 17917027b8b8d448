using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Members.Acceptance;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Decides whether the manifest in Git replaces the accepted spec, and whether its rollout may continue.</summary>
internal sealed class AcceptanceRules(PlanningContext context)
    : AcceptancePlanner<ValkeyLive, ValkeyStep>(
        context.Live,
        context.IsForLoop ? context.Desired.ManifestRevision : null,
        context.Live.Record?.Held
    )
{
    protected override StorageChange Storage =>
        new(
            context.AcceptedSpec.Storage,
            context.Desired.Spec.Storage,
            context.Live.Members.Select(member => member.Claim),
            context.Live.DefaultStorageClass
        );

    protected override (TlsMode Desired, IEnumerable<TlsMode?> InUse) TlsModes =>
        (
            context.Desired.Spec.TlsMode,
            context.IsBootstrapping ? [] : [context.AcceptedSpec.TlsMode, .. context.Live.Members.Select(member => member.Pod?.Tls)]
        );

    protected override DataEffect? BackupLoss => context.Record.CompareRetention(context.Desired.Spec, context.Live.Backup).FindLoss();

    public static Decision<ValkeyStep>? Decide(PlanningContext context)
    {
        if (DecideObservationUpdate(context) is { } recordUpdate)
        {
            return new Act(recordUpdate);
        }

        var (desired, record) = (context.Desired, context.Record);
        var path = desired.ManifestRevision.IsDraft ? record.Path : desired.Manifest.Entry.Path;
        if (record.Spec != desired.Spec)
        {
            return DecideChangedSpec(context, path);
        }

        if (record.Path != path)
        {
            return new Act(new WriteRecord(record with { Path = path }, "the manifest has moved"));
        }

        // A change can wait for days, while the data grows or the primary fails over.
        return context.KeepsDrift ? null : DataChecks.DecideDataSafetyBlock(context, desired.Spec);
    }

    private static Decision<ValkeyStep> DecideChangedSpec(PlanningContext context, string manifestPath)
    {
        var (desired, record) = (context.Desired, context.Record);
        var acceptedRecord = record with
        {
            Spec = desired.Spec,
            Commit = desired.Commit,
            Path = manifestPath,
            IsApplied = false,
            IsRestoring = desired.RequestsRestore(record),
            HeldMaxMemory = DataChecks.FindHeldMaxMemory(context, desired.Spec),
            Held = null,
            SafetyBackupDueAt = null,
            Catalog = record.CompareRetention(desired.Spec, backups: null).MarkNewestBackup() ?? record.Catalog,
            Operation =
                context.IsBootstrapping && desired.Spec.Import is { } importSource
                    ? new Operation.Bootstrap(importSource)
                    : record.Operation,
        };

        return new AcceptanceRules(context).DecideObjection() ?? new Act(new WriteRecord(acceptedRecord, "the manifest is accepted"));
    }

    protected override Decision<ValkeyStep>? DecideOwnBlock()
    {
        // The steps repeat the checks, so a pending approval need not keep out another repair, such as a larger volume.
        var (record, spec) = (context.Record, context.Desired.Spec);
        var affectsData =
            record.Spec.Settings != spec.Settings || record.ChangesPods(spec) || context.Live.WouldOnlyStopEvicting(spec.Settings);
        return DecideDryRunBlock(context)
            ?? DecideRestoreCancellationBlock(context)
            ?? RestoreRules.DecideAcceptanceBlock(context)
            ?? DecideImportSourceChangeApproval(context)
            ?? (affectsData ? DataChecks.DecideDataSafetyBlock(context, spec) : null)
            ?? DecideExposureApproval(context);
    }

    public static Decision<ValkeyStep>? DecideExposureApproval(PlanningContext context)
    {
        var (manifest, live) = (context.Desired.Manifest, context.Live);
        var blocker = live.GetProtections(manifest.Spec)
            .FindApprovalBlocker(live.AcceptedProtections, live.Cluster, manifest.Approvals, manifest.Entry.Path);
        return blocker is null ? null : new Blocked(blocker);
    }

    /// <summary>Stores the facts on which the checks of a later manifest depend.</summary>
    private static WriteRecord? DecideObservationUpdate(PlanningContext context) =>
        DecideHighestVersionUpdate(context) ?? DecideHeldMaxMemoryRelease(context);

    private static WriteRecord? DecideHighestVersionUpdate(PlanningContext context)
    {
        var (live, record) = (context.Live, context.Record);
        bool IsRoutedPrimary(MemberLive member) => member.Index == live.Routed && member.Server is { IsPrimary: true };
        var primaryVersion = live
            .Members.Where(member => member == live.Primary || IsRoutedPrimary(member))
            .Where(member => member.Server is { IsLoading: false } and ({ IsPrimary: true } or { Keys: > 0 }))
            .Max(member => member.Server!.Version);
        if (!live.HasNothingToLose && primaryVersion > record.HighestVersion)
        {
            return new(record with { HighestVersion = primaryVersion }, $"the primary runs {primaryVersion}");
        }

        return null;
    }

    /// <summary>The release waits for a restarting member, so that the settings are applied in the order of the plan.</summary>
    private static WriteRecord? DecideHeldMaxMemoryRelease(PlanningContext context)
    {
        var (live, record) = (context.Live, context.Record);
        var haveRestartsEnded = live.Members.All(member => live.IsHealthy(member) || member.HasLastingFailure);
        var mayRaiseMaxMemory =
            record.HeldMaxMemory is not null && haveRestartsEnded && DataChecks.FindHeldMaxMemory(context, record.Spec) is null;
        return mayRaiseMaxMemory ? new(record with { HeldMaxMemory = null }, "the members get a higher maxmemory") : null;
    }

    protected override string SuggestStorageFix(string acceptedSize) =>
        context.IsBootstrapping
            ? "If no data is needed, or its source still has it, "
                + "delete the cluster with a tombstone and deleteVolumes: true, and then remove the tombstone"
            : base.SuggestStorageFix(acceptedSize);

    protected override Refused? DecideOwnRefusal()
    {
        if (!context.IsBootstrapping && context.Desired.Spec.CountDatabases() < context.AcceptedSpec.CountDatabases())
        {
            return new Refused(
                ValkeyBlockers.HasData,
                "cannot reduce the number of databases, because a member could no longer load its files",
                $"Set config.databases to at least {context.AcceptedSpec.CountDatabases()}"
            );
        }

        if (!CanChangeSource(context))
        {
            return new Refused(
                ValkeyBlockers.HasData,
                "cannot replace the data of an existing cluster",
                "Revert spec.importFrom or spec.restore. To import, create a cluster with another name"
            );
        }

        return null;
    }

    private static Decision<ValkeyStep>? DecideDryRunBlock(PlanningContext context)
    {
        // A rejection that concerns only a pending restart must not block repairs, such as a larger volume.
        var (acceptedSpec, desiredSpec) = (context.AcceptedSpec, context.Desired.Spec);
        var needsCheck =
            desiredSpec.Size > acceptedSpec.Size
            || context.Desired.RequestsRestore(context.Record)
            || context.Record.ChangesPods(desiredSpec)
            || acceptedSpec.ChangesSecrets(desiredSpec);
        if (!needsCheck)
        {
            return null;
        }

        if (context.Live.PodCheck?.Rejection is { } rejection)
        {
            return new Blocked(rejection);
        }

        return PodStartChecks.DecideWaitForDryRun(context);
    }

    /// <summary>Only the restore can replace a file that the server cannot load, so a restore cannot be cancelled.</summary>
    private static Decision<ValkeyStep>? DecideRestoreCancellationBlock(PlanningContext context)
    {
        var cancelsRestore = context is { IsBootstrapping: true, AcceptedSpec.Restore: not null, Desired.Spec.Restore: null };
        if (!cancelsRestore)
        {
            return null;
        }

        if (context.Live.Primary is { IsOverdue: false, Server: null or { IsLoading: true } })
        {
            return new Progress(WaitKind.DataTask, "the restore to finish");
        }

        return new Refused(
            ValkeyBlockers.HasData,
            "cannot remove spec.restore before the cluster serves",
            "Add the field again, or name another file. To start empty, delete the cluster with a tombstone and deleteVolumes: true"
        );
    }

    /// <summary>The copy is the only one if its source has failed.</summary>
    private static Decision<ValkeyStep>? DecideImportSourceChangeApproval(PlanningContext context)
    {
        var oldSource = (context.Record.Operation as Operation.Bootstrap)?.Import;
        var newSource = context.Desired.Spec.Import;
        if (oldSource is null || newSource is null || context.Live.HasNothingToLose || $"{oldSource}" == $"{newSource}")
        {
            return null;
        }

        var loss = $"importing {newSource} erases the data that was copied from {oldSource}";
        return context.DecideApprovalBlock(new($"import {newSource}", $"{oldSource}", loss));
    }

    /// <summary>A source can be corrected until its data is in use. After that, only a restore replaces the data.</summary>
    private static bool CanChangeSource(PlanningContext context)
    {
        var (oldSpec, newSpec) = (context.AcceptedSpec, context.Desired.Spec);
        var isRestoreAllowed = newSpec.Restore is null || oldSpec.Restore is not null || !context.IsBootstrapping;
        var isImportAllowed = newSpec.Import is null || context.Record.Operation is Operation.Bootstrap { Import: not null };
        return isRestoreAllowed && isImportAllowed;
    }

    protected override Decision<ValkeyStep>? DecideApprovalBlock(DataEffect effect) => context.DecideApprovalBlock(effect);

    protected override PlanForecast ComputePlan(ValkeyLive start) => ValkeyForecast.ComputePlan(context.Desired, start);

    protected override ValkeyStep RecordHold(HeldCommit hold, string reason) =>
        new WriteRecord(context.Record with { Held = hold }, reason);

    /// <summary>A plan does not expect an unresponsive pod to recover, so it would hold every resume until the members start.</summary>
    protected override Decision<ValkeyStep>? DecideWaitBeforeHold() =>
        context.AcceptedSpec.Hibernate
        && context.Live.Members.FirstOrDefault(member => !context.Live.IsHealthy(member) && !member.IsOverdue) is { } starting
            ? context.DecideWaitForMember(starting)
            : null;
}
