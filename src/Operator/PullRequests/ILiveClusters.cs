using System.Collections.Immutable;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>What pull requests need of the clusters: plans, and what has become of a merge.</summary>
internal interface ILiveClusters
{
    Task<PlanForecast> PlanAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken);

    /// <summary>What of the live cluster differs from what is in force, apart from what the document itself would change.</summary>
    Task<ImmutableArray<DriftFact>> DriftAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken);

    /// <summary>Those that are not the repository's to define, since another one has them, each with what to do about it.</summary>
    IReadOnlyDictionary<ClusterKey, string> OfOthers(IEnumerable<ClusterKey> clusters);

    /// <summary>The revision of the repository that the clusters follow; null before there is one.</summary>
    string? Followed { get; }

    /// <summary>
    /// Returns the revision that the clusters stay at while newer commits change more of them than the limit allows. Null if no commit is
    /// held back.
    /// </summary>
    /// <exception cref="IOException">The API server does not answer.</exception>
    Task<string?> FindHeldAtAsync(CancellationToken cancellationToken);

    /// <summary>Returns whether another operator of the same id changes the cluster, so that nothing is known of it here.</summary>
    bool IsOfAnotherShard(ClusterKey cluster);

    /// <summary>Returns what the cluster's loop says of the document that it follows now. Null while it has not looked.</summary>
    ClusterReport? Report(ClusterKey cluster);
}
