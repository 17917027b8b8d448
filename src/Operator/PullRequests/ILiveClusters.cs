using System.Collections.Immutable;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Provides the cluster data that pull request reviews need: plans before a merge and progress after it.</summary>
internal interface ILiveClusters
{
    Task<PlanForecast> PlanAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the differences between the live cluster and its accepted manifest. Changes that the proposed manifest would make are
    /// excluded.
    /// </summary>
    Task<ImmutableArray<DriftFact>> DriftAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken);

    /// <summary>Returns the given clusters that belong to another repository, each with instructions for resolving the conflict.</summary>
    IReadOnlyDictionary<ClusterKey, string> OfOthers(IEnumerable<ClusterKey> clusters);

    /// <summary>The repository's applied revision, or null if no revision has been applied yet.</summary>
    string? Followed { get; }

    /// <summary>
    /// Returns the revision at which the clusters are held because newer commits exceed the bulk change limit. Returns null if no commit is
    /// held back.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    Task<string?> FindHeldAtAsync(CancellationToken cancellationToken);

    /// <summary>Returns whether another shard manages the cluster. This shard has no status for the clusters of other shards.</summary>
    bool IsOfAnotherShard(ClusterKey cluster);

    /// <summary>Returns the cluster's report for its current manifest, or null if that manifest has not been reconciled yet.</summary>
    ClusterReport? Report(ClusterKey cluster);
}
