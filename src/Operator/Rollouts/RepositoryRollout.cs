using System.Collections.Immutable;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>A cluster that keeps running an older revision while it waits for the rollout.</summary>
/// <param name="Why">The reason why the cluster is waiting.</param>
/// <param name="Document">The manifest that the cluster still uses, or null if no known revision contains that manifest.</param>
internal sealed record HeldCluster(Blocker Why, SourcedDocument? Document);

/// <summary>Rolls out a repository's revisions to its clusters in waves, and persists the progress.</summary>
internal sealed class RepositoryRollout(
    string repository,
    Waves waves,
    RepositoryRecords records,
    ClusterReportStore known,
    TimeProvider time
)
{
    private readonly string _key = $"{repository}.rollout";
    private readonly WaitingReviews _reviews = new(repository, records);

    /// <summary>The stored rollout. Null until this process has stored one, because an earlier read may have been denied.</summary>
    private volatile Rollout? _rollout;
    private volatile Decision _last = new(null, null, ImmutableDictionary<ClusterKey, ClusterOutcome>.Empty, [], []);
    private bool _isForgotten;

    public Waves Waves => waves;

    /// <summary>The progress of the rollout, or null if no rollout is in progress.</summary>
    public RolloutReport? Report => _last.Report;

    /// <summary>
    /// The next time at which a wave's soak time ends, which may let more clusters start. Null if no soak time is running.
    /// </summary>
    public DateTimeOffset? Due => _last.Due;

    /// <summary>
    /// True if a cluster's outcome has changed since the last call to <c>DecideAsync</c>. The new outcome may advance or stop the rollout.
    /// </summary>
    public bool IsNews =>
        _last.Outcomes.Any(judged => judged.Value != ClusterOutcomes.FromReport(FindReport(judged.Key)).Outcome)
        || _last.Waiting.Any(cluster => ClusterOutcomes.IsBlocked(FindReport(cluster)))
        || _last.Invalid.Any(cluster => FindReport(cluster)?.Phase == ClusterPhase.Suspended);

    /// <summary>Returns whether the cluster's outcome can affect the rollout.</summary>
    public bool Concerns(ClusterKey cluster) =>
        _last.Outcomes.ContainsKey(cluster) || _last.Waiting.Contains(cluster) || _last.Invalid.Contains(cluster);

    /// <summary>Decides which clusters receive a revision now, and persists the decision.</summary>
    /// <returns>The clusters that are held at an older revision.</returns>
    /// <exception cref="IOException">The decision cannot be persisted, so no cluster may start the change.</exception>
    public async Task<IReadOnlyDictionary<ClusterKey, HeldCluster>> DecideAsync(RolloutTarget target, CancellationToken cancellationToken)
    {
        if (waves.IsEmpty)
        {
            await ForgetAsync(cancellationToken);
            return ImmutableDictionary<ClusterKey, HeldCluster>.Empty;
        }

        var input = await CreateInputAsync(target, cancellationToken);
        var plan = RolloutPlanner.Decide(input);
        var active = plan.Members.Select(member => member.Key).ToHashSet();
        await _reviews.KeepAsync(target.Documents.Where(document => active.Contains(document.Cluster)), cancellationToken);
        var write = await records.StoreAsync(_key, RolloutRecord.Write(plan.Rollout), cancellationToken);
        if (write == RecordWrite.Stored)
        {
            _rollout = plan.Rollout;
        }
        else
        {
            // A restarted operator would not know about a cluster that starts now.
            var pause = write == RecordWrite.Denied ? RolloutHold.ForUnwritableRecord(records.Location) : RolloutHold.ForStoppedOperator();
            plan = RolloutPlanner.Decide(input, pause);
        }

        var outcomes = plan.Members.Where(member => member.HasStarted).ToDictionary(member => member.Key, member => member.Outcome);
        foreach (var cluster in plan.Begins)
        {
            // The cluster's previous outcome refers to the old spec.
            outcomes[cluster] = ClusterOutcome.UnderWay;
        }

        _last = new(
            plan.Report,
            plan.Due,
            outcomes,
            [.. plan.Members.Where(member => plan.Held.ContainsKey(member.Key) && !member.IsBlocked).Select(member => member.Key)],
            [.. plan.Members.Where(member => member.Wanted is null).Select(member => member.Key)]
        );
        return plan.Held.ToDictionary(hold => hold.Key, hold => new HeldCluster(hold.Value.Blocker, input.FindRunning(hold.Key)));
    }

    /// <inheritdoc cref="WaitingReviews.Restore"/>
    public SourcedDocument RestoreReview(SourcedDocument document) => _reviews.Restore(document);

    /// <summary>Returns the planner's input for a revision. This method changes nothing, so reviews can call it at any time.</summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<RolloutInput> CreateInputAsync(RolloutTarget target, CancellationToken cancellationToken) =>
        new(
            waves,
            _rollout ?? RolloutRecord.Read(await records.ReadAsync(_key, cancellationToken) ?? ""),
            target,
            FindReport,
            time.GetUtcNow()
        )
        {
            FindLastReport = cluster => known.Find(repository, cluster),
        };

    /// <summary>
    /// Clears the stored rollout state after waves are removed from the configuration. If waves were enabled again later, the stale state
    /// would hold clusters at an old revision.
    /// </summary>
    private async Task ForgetAsync(CancellationToken cancellationToken)
    {
        if (!_isForgotten)
        {
            var record = await records.ReadAsync(_key, cancellationToken);
            _isForgotten = string.IsNullOrEmpty(record) || await records.StoreAsync(_key, "", cancellationToken) == RecordWrite.Stored;
        }
    }

    private ClusterReport? FindReport(ClusterKey cluster) => known.IsPending(cluster) ? null : known.Find(repository, cluster);

    /// <param name="Outcomes">The outcome of each cluster that has started a change, at the time of the decision.</param>
    /// <param name="Waiting">The held clusters that become urgent if they report that they are blocked.</param>
    /// <param name="Invalid">The clusters with invalid manifests, which leave their waves if they report that they are suspended.</param>
    private sealed record Decision(
        RolloutReport? Report,
        DateTimeOffset? Due,
        IReadOnlyDictionary<ClusterKey, ClusterOutcome> Outcomes,
        HashSet<ClusterKey> Waiting,
        HashSet<ClusterKey> Invalid
    );
}
