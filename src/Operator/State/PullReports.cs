using System.Collections.Concurrent;

namespace GitOpsOperator.Operator.State;

/// <summary>The open and the recently closed pull requests. Each repository has one writer, and any thread may read.</summary>
internal sealed class PullReports
{
    public const int MaxFinishedPerRepository = 20;

    private readonly ConcurrentDictionary<string, ImmutableArray<PullReport>> _byRepository = [];
    private readonly ConcurrentDictionary<string, string?> _errorsByRepository = [];
    private readonly ConcurrentDictionary<string, bool> _isLoadingByRepository = [];

    public ImmutableArray<PullReport> List(string repository) => _byRepository.GetValueOrDefault(repository, []);

    /// <summary>Replaces the open pull requests. One that is no longer open keeps its last review.</summary>
    public void SetOpen(string repository, ImmutableArray<PullReport> openReports)
    {
        var earlierReports = List(repository).Select(report => report.IsOpen ? report with { Stage = PullStage.Closed } : report);
        Store(repository, [.. openReports, .. earlierReports]);
    }

    public void SetMerged(PullReport report) => Store(report.Repository, [report, .. List(report.Repository)]);

    /// <summary>Adds a pull request that has finished before all those that are already known.</summary>
    public void Restore(PullReport report) => Store(report.Repository, [.. List(report.Repository), report]);

    /// <summary>Returns true until the first complete poll of a repository whose pull requests are reviewed.</summary>
    public bool IsLoading(string repository) => _isLoadingByRepository.GetValueOrDefault(repository);

    public void SetLoading(string repository, bool isLoading) => _isLoadingByRepository[repository] = isLoading;

    private void Store(string repository, ImmutableArray<PullReport> newestFirst)
    {
        var reports = newestFirst.DistinctBy(report => report.Pull.Number).ToLookup(report => report.IsActive);
        _byRepository[repository] =
        [
            .. reports[true].OrderBy(report => report.Pull.Number),
            .. reports[false].Take(MaxFinishedPerRepository),
        ];
    }

    /// <summary>Returns the reason why a comment or a commit status is missing or outdated, or null if all were posted.</summary>
    public string? FindError(string repository) => _errorsByRepository.GetValueOrDefault(repository);

    public void SetError(string repository, string? error) => _errorsByRepository[repository] = error;
}
