using System.Collections.Immutable;

namespace GitOpsOperator.Operator.Election;

/// <summary>The Leases that the operator must hold before it makes changes. The list is empty if leader election is disabled.</summary>
internal sealed record LeaseElections(ImmutableArray<LeaseElection> All);
