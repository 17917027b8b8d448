using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.State;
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
    RenderChoice rendering,
    LostSourceGuard sources,
    RepositoryManifests documents,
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

    private bool MustReapply => documents.StatusReadError is not null || handover.Rollout is not null || handover.HaveConflictsChanged;

    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        var before = snapshots[Name];
        var after = before;
        var failure = await PollAsync(acceptsRevision: true, cancellationToken);
        var error = failure?.ToString();
        var errorKind = failure?.Kind;
        var revision = _isRevisionLoaded ? mirror.Revision : null;
        if (revision is not null && (revision != before.Applied?.Revision || MustReapply))
        {
            await ReadStatusesAsync(cancellationToken);
            try
            {
                await rendering.SelectModeAsync(revision, cancellationToken);
                await sources.LoadSourcesAsync(revision, cancellationToken);
                (after, var revisionError) = await ApplyRevisionAsync(before, revision, cancellationToken);

                // If the history was rewritten, report that error instead of the error in the unusable revision. The user may have
                // force-pushed to undo that revision.
                if (revisionError is not null && errorKind != SyncErrorKind.Rewritten)
                {
                    error = revisionError;
                    errorKind = null;
                }
            }
            catch (IOException exception)
            {
                // If the local Git mirror is damaged, the next poll fetches the repository again and then applies the revision.
                error ??= exception.Message;
            }
        }

        LogPolled(Name, revision ?? "none", error ?? "none");
        if (error != before.Report.Error)
        {
            LogErrorChanged(Name, error ?? "sync has recovered");
        }

        clusters.RefreshOrphans(Name);
        try
        {
            await handover.RetryBaselineWriteAsync(cancellationToken);
            await StoreOrRestoreStateAsync(after, error, cancellationToken);
        }
        catch (IOException exception)
        {
            // The next poll retries the request to the API server.
            error ??= exception.Message;
        }

        snapshots.Set(
            after with
            {
                Report = after.Report with
                {
                    Revision = revision,
                    Error = error,
                    ErrorKind = errorKind,
                    IsReadPlain = mirror.Mode == RenderMode.Plain,
                    IsReadAsKustomizeV1 = mirror.Mode == RenderMode.KustomizeV1,
                },
                LastPolled = error is null ? time.GetTimestamp() : before.LastPolled,
                IsPolled = true,
                AwaitsStatuses = documents.AwaitsStatuses,
                PollStartedAt = startedAt,
                MirrorBytes = mirror.Size,
            }
        );
    }

    /// <summary>
    /// Stores the state that the operator needs if Git is unreadable after a restart. If this process has never read a revision, the method
    /// loads the stored state instead. The operator uses that state to keep reconciling the clusters.
    /// </summary>
    private async Task StoreOrRestoreStateAsync(RepositorySnapshot after, string? error, CancellationToken cancellationToken)
    {
        if (after.Applied is not null)
        {
            await inactiveClusters.WriteAsync(Name, clusters.ListInactive(Name), cancellationToken);
            await memory.StoreManifestSizeAsync(cancellationToken);
        }
        else if (error is not null)
        {
            clusters.KeepAcceptedWhileUnreadable(
                Name,
                error,
                await inactiveClusters.ReadAsync(Name, cancellationToken),
                documents.FallbackSource
            );
        }
    }

    /// <summary>Reads the repository's current manifests without applying them. The live state must already be loaded.</summary>
    /// <exception cref="IOException">The repository cannot be read. The message contains the cause.</exception>
    public async Task<RevisionManifests> ReadWithoutApplyingAsync(CancellationToken cancellationToken)
    {
        if (await PollAsync(acceptsRevision: false, cancellationToken) is { } error)
        {
            throw new IOException(error.Message);
        }

        await ReadStatusesAsync(cancellationToken);
        var revision = mirror.Revision!;
        await rendering.SelectModeAsync(revision, cancellationToken);
        await sources.LoadSourcesAsync(revision, cancellationToken);
        var files = sources.RejectLostSources(revision, mirror.ReadFiles(revision));
        if (files is not RevisionFiles.Read content)
        {
            throw new IOException(((RevisionFiles.Unusable)files).Message);
        }

        var manifests = documents.ParseManifests(revision, content);
        var conflicts = clusters.Owners.FindOwnedByOthers(manifests.Manifests.Select(manifest => manifest.Cluster), Name);
        var outcome = RevisionEvaluation.Evaluate(manifests.CreateInput(clusters.ListRunning(Name)) with { Conflicts = conflicts });
        var findings = manifests.Findings.AddRange(outcome.ConflictErrors).AddRange(rendering.GetWarnings(revision, meter: null));
        return new(outcome.SelectForPlans(manifests.Manifests), findings) { Revision = revision };
    }

    /// <returns>The sync error, or null if the poll succeeded.</returns>
    private async Task<SyncError?> PollAsync(bool acceptsRevision, CancellationToken cancellationToken)
    {
        var source = $"{mirror.Options.Url} {mirror.Options.Ref}";
        try
        {
            if (!_isRevisionLoaded)
            {
                if (await acceptedRevisions.ReadAsync(Name, source, cancellationToken) is { } lastRevision)
                {
                    mirror.SetAcceptedRevision(lastRevision);
                }

                _isRevisionLoaded = true;
            }

            if (await mirror.PollAsync(cancellationToken) is PollResult.Failed failure)
            {
                return failure.Error;
            }

            if (acceptsRevision)
            {
                await acceptedRevisions.WriteAsync(Name, source, mirror.Revision!, cancellationToken);
            }

            return null;
        }
        catch (IOException exception)
        {
            return new(SyncErrorKind.Unreachable, exception.Message);
        }
    }

    /// <summary>Reads the cluster statuses from the status branch. A failure blocks only the creation of new clusters.</summary>
    private async Task ReadStatusesAsync(CancellationToken cancellationToken)
    {
        await documents.ReadStatusesAsync(cancellationToken);
        if (documents.StatusReadError is { } error)
        {
            LogStatusUnread(Name, error);
        }
    }

    /// <returns>
    /// The updated snapshot, and an error if the whole revision is unusable. The error is null if the revision was applied.
    /// </returns>
    private async Task<(RepositorySnapshot After, string? Error)> ApplyRevisionAsync(
        RepositorySnapshot before,
        string revision,
        CancellationToken cancellationToken
    )
    {
        if (_lastRefusal is { } refusal && refusal.Revision == revision && time.GetUtcNow() < refusal.Until)
        {
            return (before, refusal.Reason);
        }

        var startedAt = time.GetTimestamp();
        try
        {
            using var meter = memory.CreateMeter(revision);
            return sources.RejectLostSources(revision, mirror.ReadFiles(revision, meter.TrackMemory)) switch
            {
                RevisionFiles.Empty empty => (before with { Report = before.Report with { Findings = empty.Findings } }, empty.Message),
                RevisionFiles.Unusable unusable => (before, unusable.Message),
                RevisionFiles.Read content => (await ApplyFilesAsync(before, revision, content, meter, cancellationToken), null),
                _ => throw new InvalidOperationException("Unknown result from reading a revision"),
            };
        }
        catch (OverBudgetException exception)
        {
            _lastRefusal = (revision, exception.Message, time.GetUtcNow() + (time.GetElapsedTime(startedAt) * PauseFactor));
            return (before, exception.Message);
        }
    }

    private async Task<RepositorySnapshot> ApplyFilesAsync(
        RepositorySnapshot before,
        string revision,
        RevisionFiles.Read content,
        ReadingMeter meter,
        CancellationToken cancellationToken
    )
    {
        var manifests = documents.ParseManifests(revision, content, meter);
        var renderWarnings = GetRenderWarnings(revision);
        var findings = await handover.ApplyAsync(revision, content, manifests, documents, rendering.PreviousMode, cancellationToken);
        sources.MarkApplied(content);
        var exceedsBulkLimit = findings.Any(finding => finding.Rule == BulkChangeLimit.Rule.Id);
        if (!exceedsBulkLimit || rendering.PreviousMode is null)
        {
            await rendering.StoreModeAsync(cancellationToken);
        }

        findings = findings.AddRange(renderWarnings);
        if (revision != before.Applied?.Revision)
        {
            LogRevisionLoaded(Name, revision, manifests.Manifests.Length, findings.Length);
        }

        return before with
        {
            Report = before.Report with { Findings = findings, Rollout = handover.Rollout },
            Applied = mirror.Describe(revision),
            Commits = mirror.ListNewestCommits(revision, MaxCommits),
        };
    }

    private List<Finding> GetRenderWarnings(string revision)
    {
        using var meter = memory.CreateMeter(revision);
        return [.. rendering.GetWarnings(revision, meter)];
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
}
