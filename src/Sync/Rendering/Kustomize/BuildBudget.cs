using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Tracks the combined resource usage of the Kustomize builds for one revision.</summary>
/// <param name="share">The repository's part of the shared budgets, or null in a CLI command.</param>
internal sealed class BuildBudget(RepositoryLimits limits, RepositoryShare? share, bool isPullRequest)
{
    private readonly TimeSpan _total = TimeSpan.FromSeconds(limits.MaxReadSeconds) / (isPullRequest ? 4 : 1);
    private TimeSpan _used;

    public RepositoryLimits Limits => limits;

    public RepositoryShare? Share => share;

    public bool IsPullRequest => isPullRequest;

    /// <summary>The CPU time that remains for the Kustomize builds of this revision.</summary>
    public TimeSpan RemainingTime => _total - _used;

    public void Charge(TimeSpan cpuTime) => _used += cpuTime;

    /// <summary>The subject of the time limit's message, and the first fix that it suggests.</summary>
    public (string Subject, string Fix) Wording { get; init; } =
        ("the Kustomize builds", "Point the repository's path setting at a smaller folder");

    public string ExplainTimeLimit() =>
        $"{Wording.Subject} exceeded the CPU time limit of {_total.TotalSeconds:0.##} s. {Wording.Fix}, or raise limits.maxReadSeconds";
}
