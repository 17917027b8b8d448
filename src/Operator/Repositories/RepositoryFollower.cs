using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Specs;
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
    RepositoryDocuments documents,
    RevisionHandover handover,
    ClusterSupervisor clusters,
    RepositorySnapshots known,
    AcceptedRevisions accepted,
    SuspendedOrOrphanedClusters leftAlone,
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

    /// <summary>The last revision that exceeded the memory or CPU time budget, with the error and the earliest time for a retry.</summary>
    private (string Revision, string Why, DateTimeOffset Until)? _refused;

    /// <summary>
    /// True if the last accepted revision has been loaded from the repository records ConfigMap. Until then, the local Git mirror may be
    /// outdated, because another replica may have accepted newer commits.
    /// </summary>
    private bool _isRecalled;

    public string Name => scope.Name;

    public string Url => mirror.Options.Url;

    public RepositoryReport Report => known[Name].Report;

    public async Task PassAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var before = known[Name];
        var after = before;
        var failure = await PollAsync(isApplied: true, cancellationToken);
        var error = failure?.ToString();
        var revision = _isRecalled ? mirror.Revision : null;
        if (
            revision is not null
            && (
                revision != before.Applied?.Revision
                || documents.StatusUnread is not null
                || handover.Rollout is not null
                || handover.HasUnreadClusters
            )
        )
        {
            await ReadStatusesAsync(cancellationToken);
            try
            {
                await rendering.DecideAsync(revision, cancellationToken);
                await sources.RecallAsync(revision, cancellationToken);
                (after, var unusable) = await ApplyAsync(before, revision, cancellationToken);

                // If the history was rewritten, report that error instead of the error in the unusable revision. The user may have
                // force-pushed to undo that revision.
                error = failure?.Kind == SyncErrorKind.Rewritten ? error : unusable ?? error;
            }
            catch (IOException unread)
            {
                // If the local Git mirror is damaged, the next poll fetches the repository again and then applies the revision.
                error ??= unread.Message;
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
            await handover.RememberAsync(cancellationToken);
            await RememberAsync(after, error, cancellationToken);
        }
        catch (IOException unanswered)
        {
            // The next poll retries the request to the API server.
            error ??= unanswered.Message;
        }

        known.Set(
            after with
            {
                Report = after.Report with
                {
                    Revision = revision,
                    Error = error,
                    IsReadPlain = mirror.Mode == RenderMode.Plain,
                    IsReadAsKustomizeV1 = mirror.Mode == RenderMode.KustomizeV1,
                },
                LastPolled = error is null ? time.GetTimestamp() : before.LastPolled,
                IsPolled = true,
                AwaitsStatuses = documents.AwaitsStatuses,
                PollBegan = began,
                MirrorBytes = mirror.Size,
            }
        );
    }

    /// <summary>
    /// Stores the state that the operator needs if Git is unreadable after a restart. If this process has never read a revision, the method
    /// loads the stored state instead. The operator uses that state to keep reconciling the clusters.
    /// </summary>
    private async Task RememberAsync(RepositorySnapshot after, string? error, CancellationToken cancellationToken)
    {
        if (after.Applied is not null)
        {
            await leftAlone.WriteAsync(Name, clusters.LeftAlone(Name), cancellationToken);
            await memory.RememberDocumentsAsync(cancellationToken);
        }
        else if (error is not null)
        {
            clusters.KeepUnread(Name, error, await leftAlone.ReadAsync(Name, cancellationToken), documents.Unread);
        }
    }

    /// <summary>Reads the repository's current manifests without applying them. The live state must already be loaded.</summary>
    /// <exception cref="IOException">The repository cannot be read. The message contains the cause.</exception>
    public async Task<RevisionDocuments> ReadWithoutApplyingAsync(CancellationToken cancellationToken)
    {
        if (await PollAsync(isApplied: false, cancellationToken) is { } error)
        {
            throw new IOException(error.Message);
        }

        await ReadStatusesAsync(cancellationToken);
        var revision = mirror.Revision!;
        await rendering.DecideAsync(revision, cancellationToken);
        await sources.RecallAsync(revision, cancellationToken);
        var files = sources.Check(revision, mirror.ReadFiles(revision));
        if (files is not RevisionFiles.Read read)
        {
            throw new IOException(((RevisionFiles.Unusable)files).Message);
        }

        var all = WithoutOthers(documents.Interpret(revision, read));
        return all with { Revision = revision, Findings = all.Findings.AddRange(rendering.Report(revision, meter: null)) };
    }

    /// <param name="isApplied">
    /// True if the fetched revision will be applied. The revision is then stored as the last accepted revision.
    /// </param>
    /// <returns>The sync error, or null if the poll succeeded.</returns>
    private async Task<SyncError?> PollAsync(bool isApplied, CancellationToken cancellationToken)
    {
        var source = $"{mirror.Options.Url} {mirror.Options.Ref}";
        try
        {
            if (!_isRecalled)
            {
                if (await accepted.ReadAsync(Name, source, cancellationToken) is { } last)
                {
                    mirror.Recall(last);
                }

                _isRecalled = true;
            }

            if (await mirror.PollAsync(cancellationToken) is PollResult.Failed failed)
            {
                return failed.Error;
            }

            if (isApplied)
            {
                await accepted.WriteAsync(Name, source, mirror.Revision!, cancellationToken);
            }

            return null;
        }
        catch (IOException e)
        {
            return new(SyncErrorKind.Unreachable, e.Message);
        }
    }

    /// <summary>Reads the cluster statuses from the status branch. A failure blocks only the creation of new clusters.</summary>
    private async Task ReadStatusesAsync(CancellationToken cancellationToken)
    {
        await documents.ReadStatusesAsync(cancellationToken);
        if (documents.StatusUnread is { } error)
        {
            LogStatusUnread(Name, error);
        }
    }

    private RevisionDocuments WithoutOthers(RevisionDocuments all) =>
        all.Without(clusters.Owners.FindOwnedByOthers(all.Documents.Select(document => document.Cluster), Name));

    /// <returns>
    /// The updated snapshot, and an error if the whole revision is unusable. The error is null if the revision was applied.
    /// </returns>
    private async Task<(RepositorySnapshot After, string? Error)> ApplyAsync(
        RepositorySnapshot before,
        string revision,
        CancellationToken cancellationToken
    )
    {
        if (_refused is { } refused && refused.Revision == revision && time.GetUtcNow() < refused.Until)
        {
            return (before, refused.Why);
        }

        var began = time.GetTimestamp();
        try
        {
            using var meter = memory.BeginReading(revision);
            return sources.Check(revision, mirror.ReadFiles(revision, meter.Spend)) switch
            {
                RevisionFiles.Empty empty => (before with { Report = before.Report with { Findings = empty.Findings } }, empty.Message),
                RevisionFiles.Unusable unusable => (before, unusable.Message),
                RevisionFiles.Read read => (await ApplyAsync(before, revision, read, meter, cancellationToken), null),
                _ => throw new InvalidOperationException("Unknown result from reading a revision"),
            };
        }
        catch (OverBudgetException e)
        {
            _refused = (revision, e.Message, time.GetUtcNow() + (time.GetElapsedTime(began) * PauseFactor));
            return (before, e.Message);
        }
    }

    private async Task<RepositorySnapshot> ApplyAsync(
        RepositorySnapshot before,
        string revision,
        RevisionFiles.Read read,
        ReadingMeter meter,
        CancellationToken cancellationToken
    )
    {
        var said = documents.Interpret(revision, read, meter);
        var difference = ReportRendering(revision);
        var findings = await handover.ApplyAsync(revision, read, said, documents, rendering.PreviousMode, cancellationToken);
        sources.MarkApplied(read);
        if (!findings.Any(finding => finding.Rule == BulkChangeLimit.Rule.Id) || rendering.PreviousMode is null)
        {
            await rendering.RememberAsync(cancellationToken);
        }

        findings = findings.AddRange(difference);
        if (revision != before.Applied?.Revision)
        {
            LogHandedOver(Name, revision, said.Documents.Length, findings.Length);
        }

        return before with
        {
            Report = before.Report with { Findings = findings, Rollout = handover.Rollout },
            Applied = mirror.Describe(revision),
            Commits = mirror.NewestCommits(revision, MaxCommits),
        };
    }

    private List<Finding> ReportRendering(string revision)
    {
        using var meter = memory.BeginReading(revision);
        return [.. rendering.Report(revision, meter)];
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "repository {Repository}: polled (revision: {Revision}, error: {Error})")]
    private partial void LogPolled(string repository, string revision, string error);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: loaded revision {Revision} (clusters: {Documents}, errors and warnings: {Findings})"
    )]
    private partial void LogHandedOver(string repository, string revision, int documents, int findings);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "repository {Repository}: cannot create new clusters until the status branch is readable: {Error}"
    )]
    private partial void LogStatusUnread(string repository, string error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: {Error}")]
    private partial void LogErrorChanged(string repository, string error);
}
