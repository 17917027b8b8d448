using System.Collections.Immutable;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.State;

/// <summary>What is known of one repository; replaced as a whole after each poll.</summary>
/// <param name="Name">As the configuration has it.</param>
internal sealed record RepositorySnapshot(string Name, string Url)
{
    /// <summary>The links to its pages on the forge. Null if they are not known.</summary>
    public ForgeLinks? Links { get; init; }

    /// <summary>What is to be said of it.</summary>
    public RepositoryReport Report { get; init; } = new(Name, null, null, []);

    /// <summary>The revision whose documents the clusters follow; null before the first was read.</summary>
    public RevisionInfo? Applied { get; init; }

    /// <summary>The newest commits that <see cref="Applied"/> holds, itself among them.</summary>
    public ImmutableHashSet<string> Commits { get; init; } = [];

    /// <summary>Monotonic time at which the poll began that this is known from; null before the first.</summary>
    public long? PollBegan { get; init; }

    /// <summary>Bytes that its mirror takes on disk.</summary>
    public long MirrorBytes { get; init; }

    /// <summary>The status branch was not read yet, so reports of its clusters lack what only the branch knows.</summary>
    public bool AwaitsStatuses { get; init; }

    /// <summary>A poll has ended, with an error or without.</summary>
    public bool IsPolled { get; init; }

    /// <summary>
    /// Monotonic time (<see cref="TimeProvider.GetTimestamp"/>) at which a poll last ended without an error; null before the first.
    /// </summary>
    public long? LastPolled { get; init; }
}
