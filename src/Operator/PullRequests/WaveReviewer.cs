using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Provides the state of a repository's rollout to reviews.</summary>
/// <param name="CreateInputAsync">Returns the planner's input for a revision, with the stored rollout and the clusters' reports.</param>
/// <param name="IsLive">Returns whether a cluster is running with a spec that differs from the manifest.</param>
internal sealed record LiveRollout(
    Func<RolloutTarget, CancellationToken, Task<RolloutInput>> CreateInputAsync,
    Func<ClusterDocument, bool> IsLive
);

/// <summary>Describes the waves of a pull request by running the rollout planner on the result of the merge.</summary>
/// <param name="readManifests">Returns the valid manifests of a revision. The result is empty if the revision is missing.</param>
/// <param name="live">The state of the rollout, or null if it cannot be read.</param>
internal sealed class WaveReviewer(
    Waves waves,
    Func<string, IReadOnlyDictionary<ClusterKey, ClusterDocument>> readManifests,
    LiveRollout? live
)
{
    /// <summary>The name of the merge commit, which does not exist yet.</summary>
    private const string Merge = "this change";

    private const string Assumption =
        "the rollout's state was not read. This order assumes that no other rollout is in progress and that the change is not a rollback";

    /// <summary>The revisions that were read for the current target. During a rollout, every review needs the same ones.</summary>
    private readonly Dictionary<string, IReadOnlyDictionary<ClusterKey, SourcedDocument>> _revisions = [];

    private string? _target;

    public bool HasWaves => !waves.IsEmpty;

    /// <param name="usesLiveState">False if the review must not reveal the state of the clusters.</param>
    /// <exception cref="IOException">The API server does not respond, or the local Git mirror is damaged.</exception>
    public async Task<RolloutForecast> DescribeAsync(Proposal proposal, bool usesLiveState, CancellationToken cancellationToken)
    {
        if (waves.IsEmpty || (proposal.Changes.IsEmpty && proposal.Invalid.IsEmpty))
        {
            return RolloutForecast.None;
        }

        if (_target != proposal.Target)
        {
            _target = proposal.Target;
            _revisions.Clear();
        }

        var state = usesLiveState ? live : null;
        var merged = CreateTarget(proposal, state);
        if (state is not null && await state.CreateInputAsync(merged, cancellationToken) is { Rollout.Base: not null } input)
        {
            return Describe(proposal, input);
        }

        var idle = Rollout.None with { Base = proposal.Target, Seen = proposal.Target };
        var assumed = Describe(proposal, new(waves, idle, merged, _ => null, DateTimeOffset.UnixEpoch));

        // The change could be a rollback, so an assumed hold does not affect the verdict.
        return assumed.Lines.IsEmpty ? RolloutForecast.None : new(assumed.Lines.Add(Assumption), Blocked: null);
    }

    private RolloutForecast Describe(Proposal proposal, RolloutInput input)
    {
        // An invalid manifest affects the rollout only if its cluster already exists.
        var unusable = proposal.Invalid.RemoveAll(cluster => input.FindRunning(cluster) is null);
        return RolloutForecast.Create(
            input.WithTarget(input.Target with { Unusable = unusable }),
            proposal.Changes.Select(change => change.Cluster).Concat(unusable.Where(Read(proposal.Target).ContainsKey))
        );
    }

    private RolloutTarget CreateTarget(Proposal proposal, LiveRollout? state)
    {
        // While the bulk change limit holds a commit, the changes include its edits of manifests that the pull request makes invalid.
        var changes = proposal.Changes.ExceptBy(proposal.Invalid, change => change.Cluster).ToDictionary(change => change.Cluster);
        var unchanged = Read(proposal.Target).Values.ExceptBy(changes.Keys.Concat(proposal.Invalid), document => document.Cluster);
        var changed = changes.Values.Select(change => change.Document).OfType<ClusterDocument>();
        return new(
            Merge,
            [.. unchanged, .. changed.Select(document => new SourcedDocument(document, new("", Merge)))],
            Unusable: [],
            IsWhole: false,
            Read,
            state?.IsLive ?? (document => changes.GetValueOrDefault(document.Key)?.Change == DocumentChange.Changed),
            (cluster, _, _) => proposal.Findings.Any(finding => finding.Subject == cluster)
        );
    }

    private IReadOnlyDictionary<ClusterKey, SourcedDocument> Read(string revision) =>
        _revisions.TryGetValue(revision, out var known)
            ? known
            : _revisions[revision] = readManifests(revision)
                .ToDictionary(entry => entry.Key, entry => new SourcedDocument(entry.Value, new("", revision)));
}
