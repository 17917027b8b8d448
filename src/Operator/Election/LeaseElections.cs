namespace GitOpsOperator.Operator.Election;

/// <summary>The Leases that a replica must hold to be active.</summary>
/// <param name="SharedElection">The Lease that all shards share, or null if the operator is not sharded.</param>
/// <param name="OwnElection">The Lease of this operator's replicas, or null if leader election is disabled.</param>
internal sealed record LeaseElections(LeaseElection? SharedElection, LeaseElection? OwnElection)
{
    public ImmutableArray<LeaseElection> All => [.. new[] { SharedElection, OwnElection }.OfType<LeaseElection>()];
}
