using System.Collections.Immutable;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git.Status;
using Branch = GitOpsOperator.Sync.Git.Status.StatusBranch;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Writes one repository's status branch: waits for news, then for the window to pass so that changes close together are one commit. The
/// commit has all files of the repository; only those of clusters that there is news of are rendered for it.
/// </summary>
internal sealed partial class StatusBranchWriter
{
    private readonly string _repository;
    private readonly OperatorState _state;
    private readonly StatusTree _tree;
    private readonly Branch _branch;
    private readonly Func<CancellationToken, Task<string?>> _identify;
    private readonly ILogger _logger;
    private readonly ClusterDebouncer _debouncer;
    private ImmutableSortedDictionary<string, string> _written = ImmutableSortedDictionary<string, string>.Empty;
    private readonly Dictionary<ClusterKey, ClusterReport> _reported = [];
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _slots;
    private FirstSeen? _firstSeen;
    private string? _error;

    /// <param name="repository">Its name in the configuration.</param>
    /// <param name="slots">So many status branches are written at a time, of all repositories: each needs a process of git's.</param>
    /// <param name="identify">Tells which Kubernetes cluster this is; null where that cannot be known.</param>
    public StatusBranchWriter(
        string repository,
        OperatorState state,
        StatusTree tree,
        Branch branch,
        SemaphoreSlim slots,
        Func<CancellationToken, Task<string?>> identify,
        TimeSpan window,
        TimeProvider time,
        ILogger<StatusBranchWriter> logger
    )
    {
        _repository = repository;
        _state = state;
        _tree = tree;
        _branch = branch;
        _slots = slots;
        _identify = identify;
        _time = time;
        _logger = logger;
        _debouncer = new(window, time);
        state.Clusters.Changed += Notify;
        state.Repositories.Polled += polled =>
        {
            // Whether anything is new or not: the branch may have been changed by somebody.
            if (polled == repository)
            {
                _debouncer.Notify();
            }
        };
    }

    /// <summary>
    /// Reads the files of an earlier process within the repository's memory: it gives the reading the callback that counts bytes.
    /// </summary>
    public Func<Func<Action<long>, Task>, Task> WithinBudget { get; init; } = read => read(_ => { });

    /// <summary>What is said of a cluster may have changed.</summary>
    public void Notify(ClusterChangeNotice news)
    {
        if (news.Repository == _repository)
        {
            _debouncer.Notify(news.Cluster);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await _debouncer.WaitAsync(cancellationToken);
            try
            {
                await WriteAsync(cancellationToken);
            }
#pragma warning disable CA1031 // Clusters are managed whether their status can be written or not; the next poll tries again.
            catch (Exception error) when (error is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
            {
                ReportError($"{error.GetType().Name}: {error.Message}");
            }
        }
    }

    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        await _slots.WaitAsync(cancellationToken);
        try
        {
            await WriteInTurnAsync(cancellationToken);
        }
        finally
        {
            _slots.Release();
        }
    }

    private async Task WriteInTurnAsync(CancellationToken cancellationToken)
    {
        var repository = _state.Repositories[_repository];
        var hasNothingToSay = repository is { Applied: null, Report.Error: null };
        if (!_state.Leadership.IsLeader || hasNothingToSay || await FirstSeenAsync(cancellationToken) is not { } seen)
        {
            return;
        }

        if (repository.Applied is not { } revision)
        {
            // The next write reads the branch again: it may be deleted or replaced until then.
            _firstSeen = null;
            await WriteBannerAsync(repository.Report.Error!, cancellationToken);
            return;
        }

        // Written now, a cluster that is lost would lose its uid, and then be taken for a new one.
        if (repository.AwaitsStatuses)
        {
            return;
        }

        _tree.Update(_debouncer.Take().Clusters, seen);
        var files = _tree.Files(repository.Report);
        List<ClusterReport> changed = ReferenceEquals(files, _written)
            ? []
            :
            [
                .. _tree
                    .Clusters.Where(cluster =>
                        cluster.Files.Keys.Append(DriftFiles.PathOf(cluster.File, "yaml")).Any(path => IsNew(files, path))
                    )
                    .Select(cluster => cluster.Report),
            ];
        var commit = new StatusCommit
        {
            Files = files,
            SourceCommit = revision.Revision,
            Time = _time.GetUtcNow(),
            Subject = StatusFiles.Subject(changed, _reported.GetValueOrDefault),
            Owned = ["status", "drift"],
        };
        if (!await TryPushAsync(commit, cancellationToken))
        {
            return;
        }

        _written = files;
        foreach (var report in changed)
        {
            _reported[report.Cluster] = report;
        }
    }

    /// <summary>
    /// Adds to the summary why no revision could be read since the start. No other file is touched: the reports of this process lack what
    /// only the branch knows.
    /// </summary>
    private async Task WriteBannerAsync(string error, CancellationToken cancellationToken)
    {
        if (_tree.EarlierSummary is not { } summary)
        {
            // Nothing claims that all is well. And a forge makes the first branch of an empty repository its default one.
            ClearError();
            return;
        }

        var commit = new StatusCommit
        {
            Files = ImmutableSortedDictionary<string, string>.Empty.Add(StatusFiles.SummaryPath, StatusFiles.WithBanner(summary, error)),
            SourceCommit = null,
            Time = _time.GetUtcNow(),
            Subject = "status: the repository cannot be followed",
        };
        await TryPushAsync(commit, cancellationToken);
    }

    /// <summary>Writes a commit as that of this Kubernetes cluster. Reports the error and returns false if that fails.</summary>
    private async Task<bool> TryPushAsync(StatusCommit commit, CancellationToken cancellationToken)
    {
        string? kubernetes;
        try
        {
            kubernetes = await _identify(cancellationToken);
        }
        catch (IOException error)
        {
            ReportError(error.Message);
            return false;
        }

        var result = await _branch.WriteAsync(commit with { KubernetesCluster = kubernetes }, cancellationToken);
        if (result is StatusWriteResult.Failed failed)
        {
            ReportError(failed.Error.ToString());
            return false;
        }

        if (result is StatusWriteResult.Written { Replaced: { } replaced })
        {
            LogReplaced(_repository, _branch.Name, replaced);
        }

        ClearError();
        return true;
    }

    /// <summary>Reads at first what an earlier process has written.</summary>
    /// <returns>Null where the branch cannot be read, and so not written either.</returns>
    private async Task<FirstSeen?> FirstSeenAsync(CancellationToken cancellationToken)
    {
        if (_firstSeen is not null)
        {
            return _firstSeen;
        }

        try
        {
            await WithinBudget(async spend =>
            {
                var drift = await _branch.ReadAsync("drift", spend, cancellationToken);
                var status = await _branch.ReadAsync("status", spend, cancellationToken);
                _tree.Continue(new(drift.Concat(status).ToDictionary(StringComparer.Ordinal)));
                _firstSeen = FirstSeen.In(drift);
            });
            return _firstSeen;
        }
        catch (UnreadableTipException)
        {
            // What is written now takes its place, and is told.
            return _firstSeen = FirstSeen.In([]);
        }
        catch (IOException error)
        {
            ReportError(error.Message);
            return null;
        }
    }

    private void ReportError(string error)
    {
        if (error != _error)
        {
            _state.NotWritten[_repository] = _error = error;
            LogNotWritten(_repository, error);
        }
    }

    private void ClearError()
    {
        _error = null;
        _state.NotWritten.TryRemove(_repository, out _);
    }

    private bool IsNew(ImmutableSortedDictionary<string, string> files, string path) =>
        _written.GetValueOrDefault(path) != files.GetValueOrDefault(path);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "repository {Repository}: branch {Branch} was begun anew, since its tip could not be used: {Replaced}"
    )]
    private partial void LogReplaced(string repository, string branch, string replaced);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: status not written: {Error}")]
    private partial void LogNotWritten(string repository, string error);
}
