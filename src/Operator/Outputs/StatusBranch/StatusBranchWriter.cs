using GitOpsOperator.Sync.Git.Status;
using Branch = GitOpsOperator.Sync.Git.Status.StatusBranch;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Writes the status branch of one repository. After a change, the writer waits for a short window so that it can combine several changes
/// into one commit. Each commit contains all status files, but only the files of changed clusters are rendered again.
/// </summary>
internal sealed partial class StatusBranchWriter
{
    private readonly string _repositoryName;
    private readonly OperatorState _state;
    private readonly StatusTree _tree;
    private readonly Branch _branch;
    private readonly Func<CancellationToken, Task<string?>> _getWriterId;
    private readonly ILogger _logger;
    private readonly ClusterDebouncer _debouncer;
    private ImmutableSortedDictionary<string, string> _writtenFiles = ImmutableSortedDictionary<string, string>.Empty;
    private string? _writtenSyncError;
    private readonly Dictionary<ClusterKey, ClusterReport> _writtenReports = [];
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _writeSlots;
    private FirstSeen? _firstSeen;
    private string? _lastWriteError;

    /// <param name="repository">The repository's name in the configuration.</param>
    /// <param name="slots">Limits the number of concurrent writes across all repositories, because each write starts a Git process.</param>
    /// <param name="getWriterId">Returns the identity of the Kubernetes cluster, or null if it cannot be determined.</param>
    public StatusBranchWriter(
        string repository,
        OperatorState state,
        StatusTree tree,
        Branch branch,
        SemaphoreSlim slots,
        Func<CancellationToken, Task<string?>> getWriterId,
        TimeSpan window,
        TimeProvider time,
        ILogger<StatusBranchWriter> logger
    )
    {
        _repositoryName = repository;
        _state = state;
        _tree = tree;
        _branch = branch;
        _writeSlots = slots;
        _getWriterId = getWriterId;
        _time = time;
        _logger = logger;
        _debouncer = new(window, time);
        state.Clusters.Changed += Notify;
        state.Repositories.Polled += polledName =>
        {
            // Check the status branch after every poll, because a user may have modified the branch.
            if (polledName == repository)
            {
                _debouncer.Notify();
            }
        };
    }

    /// <summary>
    /// Wraps the function that loads the existing status files, so that the files count against the repository's memory budget. That
    /// function receives a callback to report the number of bytes that it loads.
    /// </summary>
    public Func<Func<Action<long>, Task>, Task> RunWithinMemoryBudget { get; init; } = read => read(_ => { });

    /// <summary>Schedules a write because a cluster's status may have changed.</summary>
    public void Notify(ClusterChangeNotice change)
    {
        if (change.Repository == _repositoryName)
        {
            _debouncer.Notify(change.Cluster);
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
#pragma warning disable CA1031 // A failed status write must not stop cluster management. The next poll retries.
            catch (Exception error) when (error is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
            {
                ReportError($"{error.GetType().Name}: {error.Message}");
            }
        }
    }

    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        await _writeSlots.WaitAsync(cancellationToken);
        try
        {
            await CommitStatusAsync(cancellationToken);
        }
        finally
        {
            _writeSlots.Release();
        }
    }

    private async Task CommitStatusAsync(CancellationToken cancellationToken)
    {
        var repository = _state.Repositories[_repositoryName];
        var hasNothingToReport = repository is { Applied: null, Report.Error: null };
        if (!_state.Leadership.IsLeader || hasNothingToReport)
        {
            return;
        }

        var firstSeen = await LoadEarlierFilesAndFirstSeenTimesAsync(cancellationToken);
        if (firstSeen is null)
        {
            return;
        }

        if (repository.Applied is not { } appliedRevisionInfo)
        {
            // Read the branch again before the next write, because the branch may be deleted or replaced in the meantime.
            _firstSeen = null;
            await WriteSyncErrorBannerAsync(repository.Report.Error!, cancellationToken);
            return;
        }

        // Do not write until the existing statuses have been read. If a cluster's Kubernetes objects were deleted, an early write would
        // erase the cluster's recorded UID. The operator would then treat that cluster as new.
        if (!repository.AwaitsStatuses)
        {
            await CommitClusterFilesAsync(repository, appliedRevisionInfo.Revision, firstSeen, cancellationToken);
        }
    }

    private async Task CommitClusterFilesAsync(
        RepositorySnapshot repository,
        string sourceCommit,
        FirstSeen firstSeen,
        CancellationToken cancellationToken
    )
    {
        _tree.RenderChangedClusters(_debouncer.TakeBatch().Clusters, firstSeen);
        var files = _tree.GetFiles(repository, _state.StopReason);
        var areFilesUnchanged = ReferenceEquals(files, _writtenFiles);
        var changedReports = areFilesUnchanged ? [] : ListChangedReports(files);
        var hasNewSyncError = repository.Report.Error is { } error && error != _writtenSyncError;
        var commit = new StatusCommit
        {
            Files = files,
            SourceCommit = sourceCommit,
            Time = _time.GetUtcNow(),
            Subject = StatusSubject.Format(changedReports, _writtenReports.GetValueOrDefault, hasNewSyncError),
            OwnedFolders = ["status", "drift"],
        };
        if (!await TryPushAsync(commit, cancellationToken))
        {
            return;
        }

        _writtenFiles = files;
        _writtenSyncError = repository.Report.Error;
        foreach (var report in changedReports)
        {
            _writtenReports[report.Cluster] = report;
        }
    }

    /// <summary>
    /// Adds an error banner to <c>status/README.md</c> if this process has never been able to read the repository. The other status files
    /// are not modified, because they contain data that this process has not loaded.
    /// </summary>
    private async Task WriteSyncErrorBannerAsync(string error, CancellationToken cancellationToken)
    {
        if (_tree.EarlierSummary is not { } summary)
        {
            // Skip the write. The branch has no status/README.md, so there is no outdated status that needs a banner. A push to an empty
            // repository would also make the status branch the default branch.
            ClearError();
            return;
        }

        var commit = new StatusCommit
        {
            Files = StatusOverview.CreateFiles(StatusOverview.WithSyncErrorBanner(summary, error)),
            SourceCommit = null,
            Time = _time.GetUtcNow(),
            Subject = StatusSubject.SyncFailure,
        };
        await TryPushAsync(commit, cancellationToken);
    }

    private async Task<bool> TryPushAsync(StatusCommit commit, CancellationToken cancellationToken)
    {
        string? writerId;
        try
        {
            writerId = await _getWriterId(cancellationToken);
        }
        catch (IOException error)
        {
            ReportError(error.Message);
            return false;
        }

        var writeResult = await _branch.WriteAsync(commit with { KubernetesCluster = writerId }, cancellationToken);
        if (writeResult is StatusWriteResult.Failed failure)
        {
            ReportError(failure.Error.ToString());
            return false;
        }

        if (writeResult is StatusWriteResult.Written { Replaced: { } reason })
        {
            LogReplaced(_repositoryName, _branch.Name, reason);
        }

        ClearError();
        return true;
    }

    /// <summary>Loads the existing files from the status branch. Only the first call reads the branch.</summary>
    /// <returns>
    /// The time when each drift entry was first seen. Null if the branch cannot be read, in which case the caller must not write the
    /// branch.
    /// </returns>
    private async Task<FirstSeen?> LoadEarlierFilesAndFirstSeenTimesAsync(CancellationToken cancellationToken)
    {
        if (_firstSeen is not null)
        {
            return _firstSeen;
        }

        try
        {
            await RunWithinMemoryBudget(async chargeBytes =>
            {
                var driftFiles = await _branch.ReadAsync("drift", chargeBytes, cancellationToken);
                var statusFiles = await _branch.ReadAsync("status", chargeBytes, cancellationToken);
                _tree.SetEarlierFiles(new(driftFiles.Concat(statusFiles).ToDictionary(StringComparer.Ordinal)));
                _firstSeen = FirstSeen.FromFiles(driftFiles);
            });
            return _firstSeen;
        }
        catch (UnreadableTipException)
        {
            // The newest commit of the status branch is unreadable. The next write replaces that commit and logs a warning.
            _firstSeen = FirstSeen.FromFiles([]);
            return _firstSeen;
        }
        catch (IOException error)
        {
            ReportError(error.Message);
            return null;
        }
    }

    private void ReportError(string error)
    {
        if (error != _lastWriteError)
        {
            _lastWriteError = error;
            _state.StatusWriteErrors[_repositoryName] = error;
            LogNotWritten(_repositoryName, error);
        }
    }

    private void ClearError()
    {
        _lastWriteError = null;
        _state.StatusWriteErrors.TryRemove(_repositoryName, out _);
    }

    private List<ClusterReport> ListChangedReports(ImmutableSortedDictionary<string, string> newFiles)
    {
        List<ClusterReport> changedReports = [];
        foreach (var cluster in _tree.Clusters)
        {
            var paths = cluster.Files.Keys.Append(DriftFiles.GetPath(cluster.BasePath, "yaml"));
            if (paths.Any(path => HasChanged(newFiles, path)))
            {
                changedReports.Add(cluster.Report);
            }
        }

        return changedReports;
    }

    private bool HasChanged(ImmutableSortedDictionary<string, string> files, string path) =>
        _writtenFiles.GetValueOrDefault(path) != files.GetValueOrDefault(path);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "repository {Repository}: recreated branch {Branch}, because its latest commit was unusable: {Replaced}"
    )]
    private partial void LogReplaced(string repository, string branch, string replaced);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: cannot write the status branch: {Error}")]
    private partial void LogNotWritten(string repository, string error);
}
