using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Provides the state of a repository's rollout to reviews.</summary>
/// <param name="CreateInputAsync">Returns the planner's input for a revision, with the stored rollout and the clusters' reports.</param>
/// <param name="IsLive">Returns whether a cluster is running with a spec that differs from the manifest.</param>
internal sealed record LiveRollout(
    Func<RolloutTarget, CancellationToken, Task<RolloutInput>> CreateInputAsync,
    Func<ClusterManifest, bool> IsLive
);

/// <summary>Describes the waves of a pull request by running the rollout planner on the result of the merge.</summary>
/// <param name="readManifests">Returns the valid manifests of a revision. The result is empty if the revision is missing.</param>
/// <param name="live">The state of the rollout, or null if it cannot be read.</param>
internal sealed class WaveReviewer(
    Waves waves,
    Func<string, IReadOnlyDictionary<ClusterKey, ClusterManifest>> readManifests,
    LiveRollout? live
)
{
    /// <summary>The name of the merge commit, which does not exist yet.</summary>
    private const string Merge = "this change";

    private const string Assumption =
        "the rollout's state was not read. This order assumes that no other rollout is in progress and that the change is not a rollback";

    /// <summary>The revisions that were read for the current target. During a rollout, every review needs the same ones.</summary>
    private readonly Dictionary<string, IReadOnlyDictionary<ClusterKey, SourcedManifest>> _revisions = [];

    private string? _target;

    public bool HasWaves => !waves.IsEmpty;

    /// <param name="usesLiveState">False if the review must not reveal the state of the clusters.</param>
    /// <exception cref="IOException">The API server does not respond, or the local Git mirror is damaged.</exception>
    public async Task<RolloutForecast> ForecastRolloutAsync(Proposal proposal, bool usesLiveState, CancellationToken cancellationToken)
    {
        var affectsNoCluster = proposal.Changes.IsEmpty && proposal.InvalidClusters.IsEmpty;
        if (waves.IsEmpty || affectsNoCluster)
        {
            return RolloutForecast.None;
        }

        if (_target != proposal.Target)
        {
            _target = proposal.Target;
            _revisions.Clear();
        }

        var liveRollout = usesLiveState ? live : null;
        var mergeTarget = CreateTarget(proposal, liveRollout);
        if (
            liveRollout is not null
            && await liveRollout.CreateInputAsync(mergeTarget, cancellationToken) is { Rollout.Base: not null } input
        )
        {
            return CreateForecast(proposal, input);
        }

        var idleRollout = Rollout.None with { Base = proposal.Target, SeenRevision = proposal.Target };
        var forecast = CreateForecast(proposal, new(waves, idleRollout, mergeTarget, _ => null, DateTimeOffset.UnixEpoch));

        // The change could be a rollback, so an assumed hold does not affect the verdict.
        return forecast.Lines.IsEmpty ? RolloutForecast.None : new(forecast.Lines.Add(Assumption), BlockedReason: null);
    }

    private RolloutForecast CreateForecast(Proposal proposal, RolloutInput input)
    {
        // An invalid manifest affects the rollout only if its cluster already exists.
        var invalidKeys = proposal.InvalidClusters.RemoveAll(cluster => input.FindRunningManifest(cluster) is null);
        return RolloutForecast.Create(
            input.WithTarget(input.Target with { InvalidClusters = invalidKeys }),
            proposal.Changes.Select(change => change.Cluster).Concat(invalidKeys.Where(GetManifests(proposal.Target).ContainsKey))
        );
    }

    private RolloutTarget CreateTarget(Proposal proposal, LiveRollout? liveRollout)
    {
        // While the bulk change limit holds a commit, the changes include its edits of manifests that the pull request makes invalid.
        var changes = proposal.Changes.ExceptBy(proposal.InvalidClusters, change => change.Cluster).ToDictionary(change => change.Cluster);
        var unchanged = GetManifests(proposal.Target)
            .Values.ExceptBy(changes.Keys.Concat(proposal.InvalidClusters), manifest => manifest.Cluster);
        var changed = changes.Values.Select(change => change.Manifest).OfType<ClusterManifest>();
        return new(
            Merge,
            [.. unchanged, .. changed.Select(manifest => new SourcedManifest(manifest, new("", Merge)))],
            InvalidClusters: [],
            IsComplete: false,
            GetManifests,
            liveRollout?.IsLive ?? (manifest => changes.GetValueOrDefault(manifest.Key)?.Change == ManifestChangeKind.Changed),
            (cluster, _, _) => proposal.Findings.Any(finding => finding.Subject == cluster)
        );
    }

    private IReadOnlyDictionary<ClusterKey, SourcedManifest> GetManifests(string revision)
    {
        if (!_revisions.TryGetValue(revision, out var manifests))
        {
            manifests = readManifests(revision)
                .ToDictionary(entry => entry.Key, entry => new SourcedManifest(entry.Value, new("", revision)));
            _revisions[revision] = manifests;
        }

        return manifests;
    }
}
