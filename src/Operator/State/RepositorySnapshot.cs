using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.State;

/// <summary>An immutable snapshot of one repository's state, which is replaced after each poll.</summary>
internal sealed record RepositorySnapshot(string Name, string Url)
{
    /// <summary>The links to the repository's web pages, or null if they are unknown.</summary>
    public ForgeLinks? Links { get; init; }

    /// <summary>The name that identifies this operator in the repository's comments and commit statuses.</summary>
    public string? StatusId { get; init; }

    public RepositoryReport Report { get; init; } = new(Name, null, null, []);

    /// <summary>The revision that is applied to the clusters, or null if no revision has been read yet.</summary>
    public RevisionInfo? Applied { get; init; }

    /// <summary>The IDs of <see cref="Applied"/> and its most recent ancestors.</summary>
    public ImmutableHashSet<string> Commits { get; init; } = [];

    /// <summary>The monotonic start time of the poll that produced this snapshot, or null before the first poll.</summary>
    public long? PollStartedAt { get; init; }

    public long MirrorBytes { get; init; }

    /// <summary>
    /// True if the status branch has not been read yet. Until it is read, cluster reports lack the data that is stored only on that branch.
    /// </summary>
    public bool AwaitsStatuses { get; init; }

    /// <summary>Whether at least one poll has finished, successfully or not.</summary>
    public bool IsPolled { get; init; }

    /// <summary>
    /// The monotonic time (<see cref="TimeProvider.GetTimestamp"/>) when the last successful poll finished, or null if no poll has
    /// succeeded.
    /// </summary>
    public long? LastPolled { get; init; }
}
