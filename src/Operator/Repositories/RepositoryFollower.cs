using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Repositories.Evaluation;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Syncs one repository. Each sync polls the Git server and applies the manifests of a new revision to the clusters. If the revision cannot
/// be read, the clusters keep their current manifests.
/// </summary>
internal sealed partial class RepositoryFollower(
    RepositoryScope scope,
    GitMirror mirror,
    RenderChoice renderChoice,
    LostSourceGuard sourceGuard,
    RepositoryManifests manifestReader,
    RevisionHandover handover,
    ClusterSupervisor clusters,
    RepositorySnapshots snapshots,
    AcceptedRevisions acceptedRevisions,
    SuspendedOrOrphanedClusters inactiveClusters,
    RepositoryMemory memory,
    TimeProvider time,
    ILogger<RepositoryFollower> logger
)
{
    /// <summary>
    /// The number of recent commit IDs to keep for status queries. Users normally query a commit soon after they push it, so older IDs are
    /// not needed.
    /// </summary>
    private const int MaxCommits = 1000;

    /// <summary>
    /// If reading a revision exceeds the memory or CPU time budget, the operator waits before it retries. The delay is the duration of the
    /// failed read multiplied by this factor.
    /// </summary>
    private const int PauseFactor = 10;

    private (string Revision, string Reason, DateTimeOffset Until)? _lastRefusal;

    /// <summary>
    /// True if the last accepted revision has been loaded from the repository records ConfigMap. Until then, the local Git mirror may be
    /// outdated, because another replica may have accepted newer commits.
    /// </summary>
    private bool _isRevisionLoaded;

    public string Name => scope.Name;

    public string Url => mirror.Options.Url;

    public RepositoryReport Report => snapshots[Name].Report;

    private bool MustReapply => manifestReader.StatusReadError is not null || handover.Rollout is not null || handover.HaveConflictsChanged;

    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        var previousSnapshot = snapshots[Name];
        var pollError = await PollAsync(shouldRecordAcceptedRevision: true, cancellationToken);
        var outcome = new SyncOutcome(previousSnapshot, pollError?.ToString(), pollError?.Kind);
        var revision = _isRevisionLoaded ? mirror.Revision : null;
        if (revision is not null && MustApply(revision, previousSnapshot))
        {
            outcome = await PrepareAndApplyRevisionAsync(revision, outcome, cancellationToken);
        }

        var (snapshot, error, errorKind) = outcome;
        LogPolled(Name, revision ?? "none", error ?? "none");
        if (error != previousSnapshot.Report.Error)
        {
            LogErrorChanged(Name, error ?? "sync has recovered");
        }

        clusters.RefreshOrphans(Name);
        try
        {
            await handover.RetryBaselineWriteAsync(cancellationToken);
            await StoreOrRestoreStateAsync(snapshot, error, cancellationToken);
        }
        catch (IOException exception)
        {
            // The next poll retries the request to the API server.
            error ??= exception.Message;
        }

        var report = snapshot.Report with
        {
            Revision = revision,
            Error = error,
            ErrorKind = errorKind,
            IsReadPlain = mirror.Mode == RenderMode.Plain,
        };
        snapshots.PublishPollResult(
            snapshot with
            {
                Report = report,
                LastPolled = error is null ? time.GetTimestamp() : previousSnapshot.LastPolled,
                IsPolled = true,
                AwaitsStatuses = manifestReader.AwaitsStatuses,
                PollStartedAt = startedAt,
                MirrorBytes = mirror.Size,
            }
        );
    }

    private bool MustApply(string revision, RepositorySnapshot snapshot) => revision != snapshot.Applied?.Revision || MustReapply;

    private async Task<SyncOutcome> PrepareAndApplyRevisionAsync(
        string revision,
        SyncOutcome pollOutcome,
        CancellationToken cancellationToken
    )
    {
        await ReadStatusesAsync(cancellationToken);
        try
        {
            await renderChoice.SelectModeAsync(cancellationToken);
            await sourceGuard.LoadAppliedSourcesAsync(revision, cancellationToken);
            var applyOutcome = await ApplyRevisionAsync(pollOutcome.Snapshot, revision, cancellationToken);

            // If the history was rewritten, report that error instead of the error in the unusable revision. The user may have
            // force-pushed to undo that revision.
            var shouldKeepPollError = applyOutcome.Error is null || pollOutcome.ErrorKind == SyncErrorKind.Rewritten;
            return shouldKeepPollError ? pollOutcome with { Snapshot = applyOutcome.Snapshot } : applyOutcome;
        }
        catch (IOException exception)
        {
            // If the local Git mirror is damaged, the next poll fetches the repository again and then applies the revision.
            return pollOutcome with { Error = pollOutcome.Error ?? exception.Message };
        }
    }

    /// <summary>
    /// Stores the state that the operator needs if Git is unreadable after a restart. If this process has never read a revision, the method
    /// loads the stored state instead. The operator uses that state to keep reconciling the clusters.
    /// </summary>
    private async Task StoreOrRestoreStateAsync(RepositorySnapshot snapshot, string? syncError, CancellationToken cancellationToken)
    {
        if (snapshot.Applied is not null)
        {
            await inactiveClusters.WriteAsync(Name, clusters.ListInactiveClusters(Name), cancellationToken);
            await memory.StoreManifestSizeAsync(cancellationToken);
        }
        else if (syncError is not null)
        {
            clusters.KeepAcceptedWhileUnreadable(
                Name,
                await inactiveClusters.ReadAsync(Name, cancellationToken),
                manifestReader.FallbackSource
            );
        }
    }

    /// <summary>Reads the repository's current manifests without applying them. The live state must already be loaded.</summary>
    /// <exception cref="IOException">The repository cannot be read. The message contains the cause.</exception>
    public async Task<RevisionManifests> ReadWithoutApplyingAsync(CancellationToken cancellationToken)
    {
        if (await PollAsync(shouldRecordAcceptedRevision: false, cancellationToken) is { } error)
        {
            throw new IOException(error.Message);
        }

        await ReadStatusesAsync(cancellationToken);
        var revision = mirror.Revision!;
        await renderChoice.SelectModeAsync(cancellationToken);
        await sourceGuard.LoadAppliedSourcesAsync(revision, cancellationToken);
        var files = sourceGuard.RejectLostSources(revision, mirror.ReadFiles(revision));
        if (files is not RevisionFiles.Read content)
        {
            throw new IOException(((RevisionFiles.Unusable)files).Message);
        }

        var manifests = manifestReader.ParseManifests(revision, content);
        var conflicts = clusters.Owners.FindClustersOwnedByOthers(manifests.Manifests.Select(manifest => manifest.Manifest), Name);
        var outcome = RevisionEvaluation.Evaluate(manifests.CreateInput(clusters.ListRunningClusters(Name)) with { Conflicts = conflicts });
        var findings = manifests.Findings.AddRange(outcome.ConflictErrors).AddRange(renderChoice.ListWarnings());
        return new(outcome.SelectManifestsForPlans(manifests.Manifests), findings)
        {
            Revision = revision,
            Prerequisites = content.ListPrerequisites(),
        };
    }

    /// <returns>The sync error, or null if the poll succeeded.</returns>
    private async Task<SyncError?> PollAsync(bool shouldRecordAcceptedRevision, CancellationToken cancellationToken)
    {
        var urlAndRef = $"{mirror.Options.Url} {mirror.Options.Ref}";
        try
        {
            await LoadAcceptedRevisionOnceAsync(urlAndRef, cancellationToken);

            if (await mirror.PollAsync(cancellationToken) is PollResult.Failed failure)
            {
                return failure.Error;
            }

            if (shouldRecordAcceptedRevision)
            {
                await acceptedRevisions.WriteAsync(Name, urlAndRef, mirror.Revision!, cancellationToken);
            }

            return null;
        }
        catch (IOException exception)
        {
            return new(SyncErrorKind.Unreachable, exception.Message);
        }
    }

    private async Task LoadAcceptedRevisionOnceAsync(string urlAndRef, CancellationToken cancellationToken)
    {
        if (_isRevisionLoaded)
        {
            return;
        }

        if (await acceptedRevisions.ReadAsync(Name, urlAndRef, cancellationToken) is { } lastRevision)
        {
            mirror.SetAcceptedRevisionIfValid(lastRevision);
        }

        _isRevisionLoaded = true;
    }

    /// <summary>Reads the cluster statuses from the status branch. A failure blocks only the creation of new clusters.</summary>
    private async Task ReadStatusesAsync(CancellationToken cancellationToken)
    {
        await manifestReader.ReadStatusesAsync(cancellationToken);
        if (manifestReader.StatusReadError is { } error)
        {
            LogStatusUnread(Name, error);
        }
    }

    /// <returns>
    /// The updated snapshot, and an error if the whole revision is unusable. The error is null if the revision was applied.
    /// </returns>
    private async Task<SyncOutcome> ApplyRevisionAsync(RepositorySnapshot snapshot, string revision, CancellationToken cancellationToken)
    {
        if (_lastRefusal is { } refusal && refusal.Revision == revision && time.GetUtcNow() < refusal.Until)
        {
            return new(snapshot, refusal.Reason);
        }

        var startedAt = time.GetTimestamp();
        try
        {
            using var meter = memory.CreateMeter(revision);
            var files = sourceGuard.RejectLostSources(revision, mirror.ReadFiles(revision, meter.TrackMemory));
            return files switch
            {
                RevisionFiles.Empty emptyFiles => new(
                    snapshot with
                    {
                        Report = snapshot.Report with { Findings = emptyFiles.Findings },
                    },
                    emptyFiles.Message
                ),
                RevisionFiles.Unusable unusableFiles => new(snapshot, unusableFiles.Message),
                RevisionFiles.Read content => new(
                    await ApplyFilesAsync(snapshot, revision, content, meter, cancellationToken),
                    Error: null
                ),
            };
        }
        catch (OverBudgetException exception)
        {
            var retryAt = time.GetUtcNow() + (time.GetElapsedTime(startedAt) * PauseFactor);
            _lastRefusal = (revision, exception.Message, retryAt);
            return new(snapshot, exception.Message);
        }
    }

    private async Task<RepositorySnapshot> ApplyFilesAsync(
        RepositorySnapshot previousSnapshot,
        string revision,
        RevisionFiles.Read content,
        ReadingMeter meter,
        CancellationToken cancellationToken
    )
    {
        var manifests = manifestReader.ParseManifests(revision, content, meter);
        var findings = await handover.ApplyRevisionAsync(
            revision,
            content,
            manifests,
            manifestReader,
            renderChoice.PendingSwitch,
            cancellationToken
        );
        sourceGuard.MarkApplied(content);
        var exceedsBulkLimit = findings.Any(finding => finding.Rule == BulkChangeLimit.Rule.Id);
        var isModeSwitchHeld = exceedsBulkLimit && renderChoice.PendingSwitch is not null;
        if (!isModeSwitchHeld)
        {
            await renderChoice.StoreModeAsync(cancellationToken);
        }

        findings = findings.AddRange(renderChoice.ListWarnings());
        if (revision != previousSnapshot.Applied?.Revision)
        {
            LogRevisionLoaded(Name, revision, manifests.Manifests.Length, findings.Length);
        }

        return previousSnapshot with
        {
            Report = previousSnapshot.Report with { Findings = findings, Rollout = handover.Rollout },
            Applied = mirror.ReadRevisionInfo(revision),
            Commits = mirror.ListNewestCommits(revision, MaxCommits),
        };
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "repository {Repository}: polled (revision: {Revision}, error: {Error})")]
    private partial void LogPolled(string repository, string revision, string error);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: loaded revision {Revision} (clusters: {Documents}, errors and warnings: {Findings})"
    )]
    private partial void LogRevisionLoaded(string repository, string revision, int documents, int findings);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "repository {Repository}: cannot create new clusters until the status branch is readable: {Error}"
    )]
    private partial void LogStatusUnread(string repository, string error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: {Error}")]
    private partial void LogErrorChanged(string repository, string error);

    private sealed record SyncOutcome(RepositorySnapshot Snapshot, string? Error, SyncErrorKind? ErrorKind = null);
}
