namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// A step that changes etcd's membership or leader, or that takes a member offline. These steps must pass the quorum gate.
/// </summary>
internal interface IGatedStep
{
    /// <summary>The index of the affected member. Null if the member's address does not belong to the managed cluster.</summary>
    int? Subject { get; }

    GatedEffect Effect { get; }

    /// <summary>The etcd ID of the imported cluster's member that this step removes. Null for all other steps.</summary>
    ulong? ForeignSubject => null;
}

/// <summary>The effect of a gated step on the members.</summary>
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
