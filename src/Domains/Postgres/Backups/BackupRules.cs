using GitOpsOperator.Domains.Postgres.Rendering;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Preflight.Admission;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Postgres.Backups;

/// <summary>Fits the steps of the backups and the archive into the passes in which the planner has no step.</summary>
internal sealed class BackupRules(PostgresDesired desired, PostgresLive live, PostgresRecord record, BackupLive backup)
    : BackupPlanner(live.Cluster.Name, live.Names.Backups, record.BackupState, backup)
{
    /// <summary>Any other digest makes a backup due at once, and such a backup displaces no scheduled one.</summary>
    private const string GapSettings = "gap";

    protected override bool IsBeingDeleted => record.IsDeleted;

    protected override string? RestoredName => record.Replacement?.Origin?.Source.File ?? desired.Spec.Restore?.File;

    private bool Serves => live is { ShouldServe: true, HasPrimary: true } && !record.IsStopped && live.Routed == record.Topology.Primary;

    public static Planner<PostgresLive, PostgresStep> AddTo(Planner<PostgresLive, PostgresStep> planner, PostgresDesired desired)
    {
        // A step that keeps failing, for example because of a quota, must not stop the backups.
        (Decision<PostgresStep>, string)? FindBackup(PostgresLive live, Decision<PostgresStep>? decision) =>
            (decision is not Decision<PostgresStep>.Act(var next) || live.FailedSteps.Contains(next.Describe(live).Sentence))
            && !desired.Manifest.IsSuspended
            && live is { Obstacle: null, Record: { } record, Backup: { } backup }
            && new BackupRules(desired, live, record, backup).Decide(isChanging: decision is Decision<PostgresStep>.Progress) is { } step
                ? (new Decision<PostgresStep>.Act(step), "backup")
                : null;

        return planner with
        {
            Decide = live =>
                AwaitArchive(desired, live, planner.Decide(live)) is var choice && FindBackup(live, choice.Decision) is { } backup
                    ? backup
                    : choice,
            DecideInstead = (live, mayRun) =>
                planner.DecideInstead(live, mayRun) is var choice && FindBackup(live, choice?.Decision) is { } backup ? backup : choice,
            ListBackupWrites = live => ListWrites(desired, live),
        };
    }

    /// <summary>
    /// A manifest counts as applied only after an archiver with its settings has stored WAL in the bucket. A mistyped bucket would
    /// otherwise end in a successful rollout.
    /// </summary>
    private static (Decision<PostgresStep> Decision, string Rule) AwaitArchive(
        PostgresDesired desired,
        PostgresLive live,
        (Decision<PostgresStep> Decision, string Rule) choice
    )
    {
        if (
            choice.Decision is not Decision<PostgresStep>.Act(WriteRecord { Record.IsApplied: true })
            || live is not { ShouldServe: true, Record: { IsApplied: false, Spec.Backup.Store: { } store } record, Backup: { } backup }
        )
        {
            return choice;
        }

        var hasStoredWal =
            live.Archiver is { OutdatedPod: null } archiver
            && archiver.Hash == new BackupRendering(desired, record).ComputeArchiverHash()
            && live.Archive?.Until > archiver.PodCreatedAt;
        Decision<PostgresStep> wait = new ArchiveReport(live, record, backup.Now).DescribeStall() is { } stall
            ? new Decision<PostgresStep>.Blocked(ReconcileBlockers.BackupStore, $"the {stall}", "Correct spec.backup.s3, or fix that cause")
            : new Decision<PostgresStep>.Progress(WaitKind.Check, $"the first WAL in bucket {store.Bucket}");
        return hasStoredWal ? choice : (wait, "await-archive");
    }

    private static IEnumerable<ObjectWrite> ListWrites(PostgresDesired desired, PostgresLive live)
    {
        var rendering = new BackupRendering(
            desired,
            (live.Record ?? desired.CreateRecord()) with
            {
                Spec = desired.Spec,
                AppliedSpec = null,
            }
        );
        return desired.Spec is { Backup: not null, Hibernate: false } && !desired.RequestsDeletion(live.Record)
            ?
            [
                new ObjectWrite.Apply(rendering.RenderClaim()),
                new ObjectWrite.Apply(rendering.RenderArchiver()),
                new ObjectWrite.Apply(rendering.RenderPod(source: 0, new(DateTimeOffset.UnixEpoch, Settings: ""))),
            ]
            : [];
    }

    /// <param name="isChanging">True if a change is in progress, which would restart the member that a backup copies.</param>
    private BackupStep? Decide(bool isChanging) =>
        DecideNewArchive()
        ?? DecideArchiver()
        ?? DecideWindow()
        ?? DecideGapRepair()
        ?? DecideAttempt(mayStart: Serves && !isChanging && live.Archiver is not { AwaitsNode: true });

    private RecordBackup? DecideNewArchive() =>
        live.Archive is { HasDiverged: true } && Serves
            ? new(
                live.Cluster.Name,
                record with
                {
                    ReplacementCount = record.ReplacementCount + 1,
                    Generation = record.ReplacementCount + 1,
                    Window = null,
                },
                "a new archive"
            )
            {
                Warning = new("BackupFailed", "the primary's data no longer continues its WAL archive, so the operator starts a new one"),
            }
            : null;

    private BackupStep? DecideArchiver()
    {
        // The archiver would keep a deleted PVC from disappearing.
        if (record.Spec.Backup is null || Backup is { AwaitsDeletion: true, ClaimUid: null })
        {
            return live.Archiver?.Hash is null ? null : new StopArchiver(live.Cluster.Name, live.Names.Archiver);
        }

        if (!Serves || FindViolation() is not null)
        {
            return null;
        }

        if (live.Archiver?.Hash != new BackupRendering(desired, record).ComputeArchiverHash() || Backup.ClaimUid is null)
        {
            return live.ArchiverError is null ? new ApplyArchiver(live.Cluster.Name) : null;
        }

        return live.Archiver.OutdatedPod is { } uid ? new DeleteBackupPod(live.Cluster.Name, live.Names.ArchiverPod, uid) : null;
    }

    private RecordBackup? DecideWindow() =>
        new ArchiveReport(live, record, Backup.Now).FindWindow() is var window && window != record.Window
            ? new(live.Cluster.Name, record with { Window = window }, "the recoverable time range")
            : null;

    /// <summary>An archive that cannot keep up gets a new backup only after the retry delay.</summary>
    private RecordBackup? DecideGapRepair()
    {
        if (record.Backups is not { Error: null, LastSuccess: { } last, Settings: not GapSettings } history)
        {
            return null;
        }

        var hasGap = live.Archive is { Error: null } status && status.GapAfter >= last.TakenAt;
        var mayRetry = last.Kind != BackupKind.Edit || last.TakenAt + BackupSchedule.RetryDelay < Backup.Now;
        return hasGap && mayRetry
            ? new(live.Cluster.Name, record with { Backups = history with { Settings = GapSettings } }, "the gap in the archive")
            : null;
    }

    protected override BackupStep Start(BackupAction.Start attempt) =>
        new StartBackup(live.CopySource!.Index, live.GetName(live.CopySource.Index), attempt);

    protected override Finding? FindViolation() =>
        ((PostgresSpec[])[record.Spec, record.AppliedSpec ?? record.Spec])
            .Select(spec => desired.CheckPolicy(live, spec))
            .Select(violations => violations.Cluster ?? violations.Pods)
            .FirstOrDefault(violation => violation is not null);

    protected override IClusterRecord AddOutcome(BackupHistory history)
    {
        var newest = history.LastSuccess is { Unit: null } added
            ? added with
            {
                Unit = "row",
                Version = record.Spec.Version.Major,
            }
            : history.LastSuccess;
        var state = record.BackupState.WithOutcome(history with { LastSuccess = newest }, RestoredName);
        return record with { Backups = state.History, Catalog = state.Entries };
    }
}
