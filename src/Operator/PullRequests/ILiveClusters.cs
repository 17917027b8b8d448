using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Operator.PullRequests;

internal interface ILiveClusters
{
    /// <inheritdoc cref="ReviewOptions.Account"/>
    string? Account => null;

    PlanInput<RecordedClusterStatuses> Statuses { get; }

    /// <inheritdoc cref="PlanInputs.Halts"/>
    PlanInput<string[]> Halts { get; }

    Task<PlanDraft> PlanAsync(ClusterManifest manifest, ManifestRevision manifestRevision, CancellationToken cancellationToken);

    /// <inheritdoc cref="IChartConsumer.PredictAsync"/>
    Task<ChartEffect> PredictChartEffectAsync(
        ClusterManifest manifest,
        IReadOnlyList<ReleaseChange> releases,
        CancellationToken cancellationToken
    ) => Task.FromResult(ChartEffect.Guess(manifest, releases));

    /// <summary>
    /// Returns the subset of the given clusters that belong to another repository. Each cluster has a message that explains how to resolve
    /// the conflict.
    /// </summary>
    IReadOnlyDictionary<ClusterKey, string> FindOwnedByOthers(IEnumerable<ClusterManifest> manifests);

    /// <summary>The repository's applied revision, or null if no revision has been applied yet.</summary>
    string? AppliedRevision { get; }

    /// <summary>Returns the last revision that passed the bulk change limit. Has no value if no commit can be held.</summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    Task<PlanInput<string>> ReadAdmittedRevisionAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="ClusterSupervisor.MayHaveExisted"/>
    bool MayHaveExisted(ClusterKey cluster) => true;

    /// <summary>Returns whether another shard manages the cluster. This shard has no status for the clusters of other shards.</summary>
    bool BelongsToAnotherShard(ClusterKey cluster);

    /// <summary>Returns the cluster's report for its current manifest, or null if that manifest has not been reconciled yet.</summary>
    ClusterReport? FindReport(ClusterKey cluster);

    /// <summary>Returns the plan for the manifest that the cluster currently uses, or null if the cluster has not been observed.</summary>
    PlanForecast? FindCurrentPlan(ClusterKey cluster) => null;
}
