namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// The persistent state of a repository's rollout. The state is stored before any cluster starts a change, so that the operator can resume
/// after a restart. Specs are identified by their digests.
/// </summary>
internal sealed record Rollout
{
    public static readonly Rollout None = new();

    /// <summary>True if no rollout has been stored, either because waves are new or because the record was lost.</summary>
    public bool IsMissing => Base is null && SeenRevision is null && Entries.IsEmpty;

    /// <summary>The revision that clusters run unless <see cref="Entries"/> lists them. Null if no revision has been applied yet.</summary>
    public string? Base { get; init; }

    /// <summary>
    /// The newest revision whose edits are recorded in <see cref="Changes"/>. Null in the records of releases that did not track edits.
    /// </summary>
    public string? SeenRevision { get; init; }

    /// <summary>The clusters that run another revision than <see cref="Base"/>.</summary>
    public ImmutableSortedDictionary<ClusterKey, RolloutEntry> Entries { get; init; } =
        ImmutableSortedDictionary<ClusterKey, RolloutEntry>.Empty;

    /// <summary>
    /// The known good specs that each cluster ran before its current spec, oldest first. Returning to one of them is a rollback. The
    /// digests may be abbreviated.
    /// </summary>
    public ImmutableSortedDictionary<ClusterKey, ImmutableArray<string>> PreviousSpecs { get; init; } =
        ImmutableSortedDictionary<ClusterKey, ImmutableArray<string>>.Empty;

    /// <summary>The changes whose results can still affect a cluster, oldest first.</summary>
    public ImmutableArray<RolloutChange> Changes { get; init; } = [];
}

/// <summary>How a cluster came to run its spec.</summary>
internal enum EntryKind
{
    /// <summary>The cluster ran the spec before the current rollout, or was created with it.</summary>
    Settled,

    /// <summary>The cluster has started a change and has not completed its soak time.</summary>
    Started,

    /// <summary>The cluster is returning to a known good spec, which needs no soak time.</summary>
    RollingBack,

    /// <summary>The cluster has converged and remained healthy for its wave's soak time.</summary>
    Done,
}

/// <summary>The spec that a cluster has received.</summary>
/// <param name="Revision">A revision that contains the spec. The cluster keeps using that revision's manifest while it waits.</param>
/// <param name="ChangedAt">The time when the cluster received the spec, or when it last went from healthy or updating to failed.</param>
internal sealed record RolloutEntry(string Revision, string Spec, EntryKind Kind, DateTimeOffset ChangedAt)
{
    /// <summary>Stands for the spec of a running cluster whose manifest is in no known revision.</summary>
    public const string UnknownSpec = "unknown";

    /// <summary>True if the cluster failed and has not become healthy again. The flag remains set during a retry.</summary>
    public bool HasFailed { get; init; }

    /// <summary>
    /// The revision that the cluster ran before it started its changes, or null for the base revision. The cluster's labels in that
    /// revision determine its previous wave.
    /// </summary>
    public string? Origin { get; init; }

    /// <summary>The last revision that the cluster ran outside a rollout, or null for the base revision.</summary>
    public string? SettledRevision => Kind == EntryKind.Settled ? Revision : Origin;

    /// <summary>The revision that the cluster had received before its rollback. Null if it is unknown or there is no rollback.</summary>
    public string? UndoneRevision { get; init; }

    /// <summary>The digests of the resources in Git that the cluster skipped before it started. Null if they are unknown.</summary>
    public ImmutableArray<string>? Skipped { get; init; }

    /// <summary>The digests of the health problems that the cluster had before it started. Null if its health is not judged.</summary>
    public ImmutableArray<string>? Problems { get; init; }

    public static RolloutEntry CreateSettled(string revision, string spec) =>
        new(revision, spec, EntryKind.Settled, DateTimeOffset.UnixEpoch);
}
