namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// A step that changes etcd's membership or leader, or that takes a member offline. These steps must pass the quorum safety checks.
/// </summary>
internal interface IGatedStep
{
    /// <summary>The index of the affected member. Null if the member's address does not belong to the managed cluster.</summary>
    int? Subject { get; }

    GatedEffect Effect { get; }

    /// <summary>
    /// If this step removes an original member of an imported cluster, the etcd ID of that member. Null for all other steps.
    /// </summary>
    ulong? ForeignSubject => null;
}

/// <summary>How a step affects the etcd members. The quorum safety checks depend on this effect.</summary>
internal enum GatedEffect
{
    AddsLearner,
    Promotes,
    Removes,

    /// <summary>Removes a member that the operator did not add and that has never started.</summary>
    RemovesUnknown,

    /// <summary>Removes an original member of a cluster that is being imported.</summary>
    RemovesForeign,
    MovesLeader,
    Restarts,
}
