using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Provides the state of a repository's rollout to reviews.</summary>
/// <param name="CreateInputAsync">Returns the planner's input for a revision, with the stored rollout and the clusters' reports.</param>
/// <param name="IsLive">Returns whether a cluster is running with a spec that differs from the manifest.</param>
internal sealed record LiveRollout(
    Func<RolloutTarget, CancellationToken, Task<RolloutInput>> CreateInputAsync,
    Func<ClusterManifest, bool> IsLive
)
{
    /// <summary>The check that is impossible without the clusters' reports, or null if the input has the reports.</summary>
    public string? SkippedCheck { get; init; }
}

/// <summary>Describes the waves of a pull request by running the rollout planner on the result of the merge.</summary>
/// <param name="readManifests">Returns the valid manifests of a revision. The result is empty if the revision is missing.</param>
/// <param name="currentRollout">The state of the rollout, or null if it cannot be read.</param>
internal sealed class WaveReviewer(
    Waves waves,
    Func<string, IReadOnlyDictionary<ClusterKey, ClusterManifest>> readManifests,
    LiveRollout? currentRollout
)
{
    /// <summary>The name of the merge commit, which does not exist yet.</summary>
    private const string MergeRevisionName = "this change";

    private const string IdleRolloutAssumption =
        "the rollout's state was not read. This order assumes that no other rollout is in progress and that the change is not a rollback";

    /// <summary>The revisions that were read for the current target. During a rollout, every review needs the same ones.</summary>
    private readonly Dictionary<string, IReadOnlyDictionary<ClusterKey, SourcedManifest>> _manifestsByRevision = [];

    private string? _cachedTargetRevision;

    public bool HasWaves => !waves.IsEmpty;

    public string? SkippedCheck => HasWaves ? currentRollout?.SkippedCheck : null;

    /// <param name="canUseLiveState">False if the review must not reveal the state of the clusters.</param>
    /// <exception cref="IOException">The API server does not respond, or the local Git mirror is damaged.</exception>
    public async Task<RolloutForecast> ForecastRolloutAsync(Proposal proposal, bool canUseLiveState, CancellationToken cancellationToken)
    {
        var affectsNoCluster = proposal.Changes.IsEmpty && proposal.InvalidClusters.IsEmpty;
        if (waves.IsEmpty || affectsNoCluster)
        {
            return RolloutForecast.None;
        }

        ClearCacheIfTargetChanged(proposal.Target);
        var liveRollout = canUseLiveState ? currentRollout : null;
        var mergeTarget = CreateTarget(proposal, liveRollout);
        var liveInput = liveRollout is null ? null : await liveRollout.CreateInputAsync(mergeTarget, cancellationToken);
        return liveInput is { Rollout.Base: not null }
            ? CreateForecast(proposal, liveInput)
            : ForecastAssumingIdleRollout(proposal, mergeTarget);
    }

    private void ClearCacheIfTargetChanged(string targetRevision)
    {
        if (_cachedTargetRevision != targetRevision)
        {
            _cachedTargetRevision = targetRevision;
            _manifestsByRevision.Clear();
        }
    }

    private RolloutForecast ForecastAssumingIdleRollout(Proposal proposal, RolloutTarget mergeTarget)
    {
        var idleRollout = Rollout.None with { Base = proposal.Target, SeenRevision = proposal.Target };
        var assumedInput = new RolloutInput(waves, idleRollout, mergeTarget, findReport: _ => null, DateTimeOffset.UnixEpoch);
        var forecast = CreateForecast(proposal, assumedInput);

        // The change could be a rollback, so an assumed hold does not affect the verdict.
        return forecast.Lines.IsEmpty ? RolloutForecast.None : new(forecast.Lines.Add(IdleRolloutAssumption), BlockedReason: null);
    }

    private RolloutForecast CreateForecast(Proposal proposal, RolloutInput input)
    {
        // An invalid manifest affects the rollout only if its cluster already exists.
        var invalidKeys = proposal.InvalidClusters.RemoveAll(cluster => input.FindRunningManifest(cluster) is null);
        var mergeInput = input.WithTarget(input.Target with { InvalidClusters = invalidKeys });
        var newlyInvalidKeys = invalidKeys.Where(GetManifests(proposal.Target).ContainsKey);
        var changedClusters = proposal.Changes.Select(change => change.Cluster).Concat(newlyInvalidKeys);
        return RolloutForecast.Create(mergeInput, changedClusters);
    }

    private RolloutTarget CreateTarget(Proposal proposal, LiveRollout? liveRollout)
    {
        // While the bulk change limit holds a commit, the changes include its edits of manifests that the pull request makes invalid.
        var changesByCluster = proposal
            .Changes.ExceptBy(proposal.InvalidClusters, change => change.Cluster)
            .ToDictionary(change => change.Cluster);
        var unchangedManifests = GetManifests(proposal.Target)
            .Values.ExceptBy(changesByCluster.Keys.Concat(proposal.InvalidClusters), manifest => manifest.Cluster);
        var changedManifests = changesByCluster.Values.Select(change => change.Manifest).OfType<ClusterManifest>();
        bool IsChangedByProposal(ClusterManifest manifest) =>
            changesByCluster.GetValueOrDefault(manifest.Key)?.Change == ManifestChangeKind.Changed;

        return new(
            MergeRevisionName,
            Manifests:
            [
                .. unchangedManifests,
                .. changedManifests.Select(manifest => new SourcedManifest(manifest, new("", MergeRevisionName))),
            ],
            InvalidClusters: [],
            IsComplete: false,
            ReadRevision: GetManifests,
            IsLive: liveRollout?.IsLive ?? IsChangedByProposal,
            ChangesInvalidFiles: (cluster, _, _) => proposal.Findings.Any(finding => finding.Subject == cluster)
        );
    }

    private IReadOnlyDictionary<ClusterKey, SourcedManifest> GetManifests(string revision)
    {
        if (!_manifestsByRevision.TryGetValue(revision, out var manifests))
        {
            manifests = readManifests(revision)
                .ToDictionary(entry => entry.Key, entry => new SourcedManifest(entry.Value, new("", revision)));
            _manifestsByRevision[revision] = manifests;
        }

        return manifests;
    }
}
