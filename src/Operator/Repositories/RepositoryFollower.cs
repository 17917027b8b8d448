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
/// Follows one repository: a pass looks at the remote and, where the revision is new, applies what its documents say to the clusters.
/// Whatever cannot be read changes nothing: the clusters stay as they last were.
/// </summary>
internal sealed partial class RepositoryFollower(
    string name,
    GitMirror mirror,
    RenderChoice rendering,
    LostSourceGuard sources,
    RepositoryDocuments documents,
    RevisionHandover handover,
    ClusterSupervisor clusters,
    RepositorySnapshots known,
    TimeProvider time,
    ILogger<RepositoryFollower> logger,
    AcceptedRevisions? accepted = null,
    LeftAloneClusters? leftAlone = null,
    RepositoryMemory? memory = null
)
{
    /// <summary>The number of a revision's commits that are remembered by id. Whoever has pushed one asks for it soon after.</summary>
    private const int MaxCommits = 1000;

    /// <summary>A revision that was over the budget is read again after so many times as long as reading it took.</summary>
    private const int PauseFactor = 10;

    /// <summary>The last revision that was over the budget.</summary>
    private (string Revision, string Why, DateTimeOffset Until)? _refused;

    /// <summary>Whether the mirror knows what was accepted last, by whichever replica. Until then its revision may be an old one.</summary>
    private bool _isRecalled = accepted is null;

    public string Name => name;

    public string Url => mirror.Options.Url;

    /// <summary>What is to be said of the repository.</summary>
    public RepositoryReport Report => known[name].Report;

    public async Task PassAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var before = known[name];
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

                // A rewrite comes first: it may be the attempt to take the unusable revision back.
                error = failure?.Kind == SyncErrorKind.Rewritten ? error : unusable ?? error;
            }
            catch (IOException unread)
            {
                // A damaged copy: the next poll fetches it anew, and what it says is applied then.
                error ??= unread.Message;
            }
        }

        if (error != before.Report.Error)
        {
            LogErrorChanged(name, error ?? "can be followed again");
        }

        clusters.RefreshOrphans(name);
        try
        {
            await handover.RememberAsync(cancellationToken);
            await RememberAsync(after, error, cancellationToken);
        }
        catch (IOException unanswered)
        {
            // The next pass tries again.
            error ??= unanswered.Message;
        }

        known.Set(
            after with
            {
                Report = after.Report with { Revision = revision, Error = error, IsReadPlain = mirror.Mode == RenderMode.Plain },
                LastPolled = error is null ? time.GetTimestamp() : before.LastPolled,
                IsPolled = true,
                AwaitsStatuses = documents.AwaitsStatuses,
                PollBegan = began,
                MirrorBytes = mirror.Size,
            }
        );
    }

    /// <summary>
    /// Writes down what the next start has to know if git cannot be read then, and looks after the clusters by it if that is so now.
    /// </summary>
    private async Task RememberAsync(RepositorySnapshot after, string? error, CancellationToken cancellationToken)
    {
        if (after.Applied is not null)
        {
            await (leftAlone?.WriteAsync(name, clusters.LeftAlone(name), cancellationToken) ?? Task.CompletedTask);
            await (memory?.RememberDocumentsAsync(cancellationToken) ?? Task.CompletedTask);
        }
        else if (error is not null)
        {
            var known = leftAlone is null ? null : await leftAlone.ReadAsync(name, cancellationToken);
            clusters.KeepUnread(name, error, known, documents.Unread);
        }
    }

    /// <summary>Reads what the repository says now of its clusters, and applies nothing. What is live has to be known by then.</summary>
    /// <exception cref="IOException">It cannot be read; the message says why.</exception>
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
        var files = sources.Check(mirror.ReadFiles(revision));
        if (files is not RevisionFiles.Read read)
        {
            throw new IOException(((RevisionFiles.Unusable)files).Message);
        }

        var all = WithoutOthers(documents.Interpret(revision, read));
        return all with { Revision = revision, Findings = all.Findings.AddRange(rendering.Report(revision, meter: null)) };
    }

    /// <param name="isApplied">What is found is applied, and so is what the next start compares with.</param>
    /// <returns>Why the repository cannot be followed now; null where it can.</returns>
    private async Task<SyncError?> PollAsync(bool isApplied, CancellationToken cancellationToken)
    {
        var source = $"{mirror.Options.Url} {mirror.Options.Ref}";
        try
        {
            if (!_isRecalled)
            {
                if (await accepted!.ReadAsync(name, source, cancellationToken) is { } last)
                {
                    mirror.Recall(last);
                }

                _isRecalled = true;
            }

            if (await mirror.PollAsync(cancellationToken) is PollResult.Failed failed)
            {
                return failed.Error;
            }

            if (accepted is not null && isApplied)
            {
                await accepted.WriteAsync(name, source, mirror.Revision!, cancellationToken);
            }

            return null;
        }
        catch (IOException e)
        {
            return new(SyncErrorKind.Unreachable, e.Message);
        }
    }

    /// <summary>Without them no cluster is founded, and all else goes on.</summary>
    private async Task ReadStatusesAsync(CancellationToken cancellationToken)
    {
        await documents.ReadStatusesAsync(cancellationToken);
        if (documents.StatusUnread is { } error)
        {
            LogStatusUnread(name, error);
        }
    }

    private RevisionDocuments WithoutOthers(RevisionDocuments all) =>
        all.Without(clusters.Owners.OfOthers(all.Documents.Select(document => document.Cluster), name));

    /// <returns>What is known after it, and why the revision's documents cannot be applied at all; null where they were.</returns>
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
            using var meter = memory?.BeginReading(revision);
            return sources.Check(mirror.ReadFiles(revision, meter is null ? null : meter.Spend)) switch
            {
                RevisionFiles.Empty empty => (before with { Report = before.Report with { Findings = empty.Findings } }, empty.Message),
                RevisionFiles.Unusable unusable => (before, unusable.Message),
                RevisionFiles.Read read => (await ApplyAsync(before, revision, read, meter, cancellationToken), null),
                _ => throw new InvalidOperationException("A kind of reading that is not known here"),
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
        IReadingMeter? meter,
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
            LogHandedOver(name, revision, said.Documents.Length, findings.Length);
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
        using var meter = memory?.BeginReading(revision);
        return [.. rendering.Report(revision, meter)];
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: revision {Revision}: {Documents} clusters, {Findings} findings"
    )]
    private partial void LogHandedOver(string repository, string revision, int documents, int findings);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "repository {Repository}: no cluster is founded, as its status cannot be read: {Error}"
    )]
    private partial void LogStatusUnread(string repository, string error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: {Error}")]
    private partial void LogErrorChanged(string repository, string error);
}
