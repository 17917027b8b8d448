using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.Outputs.Page;

/// <summary>The operator details that appear on every page.</summary>
/// <param name="Leader">The name of the active replica, or null if no leader is elected or known.</param>
/// <param name="Stopped">The reason why a user stopped the operator, or null if it is not stopped.</param>
/// <param name="Now">The operator's current time, which is used to calculate ages.</param>
public sealed record OperatorView(string Id, string Version, bool IsActive, string? Leader, string? Stopped, DateTimeOffset Now)
{
    /// <summary>The repositories that the page depends on, as far as the viewer may see them.</summary>
    public required ImmutableArray<RepositoryView> Repositories { get; init; }
}

/// <param name="Error">The current sync error, or null if the repository is in sync.</param>
/// <param name="StatusError">The error that prevents writing the status branch, or null if writes succeed.</param>
/// <param name="Age">The time since the last successful poll, or null if no poll has succeeded yet.</param>
public sealed record RepositoryView(
    string Name,
    ForgeLinks? Links,
    string? Revision,
    string? Error,
    string? StatusError,
    TimeSpan? Age,
    ImmutableArray<Finding> Findings
)
{
    /// <summary>Differs from <see cref="Revision"/> if that commit cannot be used.</summary>
    public string? AppliedRevision { get; init; }

    /// <summary>The progress of the commit that is being rolled out in waves, or null if no rollout is in progress.</summary>
    public State.RolloutReport? Rollout { get; init; }

    /// <summary>The error that prevents posting a comment or a commit status, or null if all were posted.</summary>
    public string? PullRequestError { get; init; }
}
