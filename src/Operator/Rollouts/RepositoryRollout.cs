using GitOpsOperator.Operator.Records;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>A cluster that keeps running an older revision while it waits for the rollout.</summary>
/// <param name="Manifest">The manifest that the cluster still uses, or null if no known revision contains that manifest.</param>
internal sealed record HeldCluster(Blocker Reason, SourcedManifest? Manifest);

/// <summary>Rolls out a repository's revisions to its clusters in waves, and persists the progress.</summary>
internal sealed class RepositoryRollout(
    string repository,
    Waves waves,
    RepositoryRecords records,
    ClusterReportStore reports,
    TimeProvider time
)
{
    private readonly string _key = $"{repository}.rollout";
    private readonly WaitingReviews _reviews = new(repository, records);

    /// <summary>The current rollout. Null until this process has read the record. It is ahead of the record while writes fail.</summary>
    private volatile Rollout? _rollout;

    /// <summary>The reason why the rollout in progress cannot be stored, or null if it can.</summary>
    private volatile RolloutHold? _pause;
    private volatile Decision _lastDecision = new(null, null, ImmutableDictionary<ClusterKey, ClusterOutcome>.Empty, [], []);
    private bool _isRecordCleared;

    public Waves Waves => waves;

    /// <summary>The progress of the rollout, or null if no rollout is in progress.</summary>
    public RolloutReport? Report => _lastDecision.Report;

    /// <summary>
    /// The next time at which a wave's soak time ends, which may let more clusters start. Null if no soak time is running.
    /// </summary>
    public DateTimeOffset? DueAt => _lastDecision.DueAt;

    public bool HasOutcomeChanged =>
        _lastDecision.Outcomes.Any(entry => entry.Value != ClusterOutcomes.FromReport(FindReport(entry.Key)).Outcome)
        || _lastDecision.WaitingClusters.Any(cluster => ClusterOutcomes.IsBlocked(FindReport(cluster)))
        || _lastDecision.InvalidClusters.Any(cluster => FindReport(cluster)?.Phase == ClusterPhase.Suspended);

    public bool DependsOn(ClusterKey cluster) =>
        _lastDecision.Outcomes.ContainsKey(cluster)
        || _lastDecision.WaitingClusters.Contains(cluster)
        || _lastDecision.InvalidClusters.Contains(cluster);

    /// <summary>Decides which clusters receive a revision now, and persists the decision.</summary>
    /// <returns>The clusters that are held at an older revision.</returns>
    /// <exception cref="IOException">The decision cannot be persisted, so no cluster may start the change.</exception>
    public async Task<IReadOnlyDictionary<ClusterKey, HeldCluster>> AdvanceAsync(RolloutTarget target, CancellationToken cancellationToken)
    {
        if (waves.IsEmpty)
        {
            await ClearRecordAsync(cancellationToken);
            return ImmutableDictionary<ClusterKey, HeldCluster>.Empty;
        }

        var currentRollout = await LoadRolloutAsync(cancellationToken);
        var input = CreateInput(currentRollout, target, pause: null);
        var unpausedPlan = RolloutPlanner.Decide(input);
        await _reviews.StorePlansAsync(ListUnappliedManifests(unpausedPlan, target), cancellationToken);
        var writeResult = currentRollout is null
            ? RecordWrite.Denied
            : await records.WriteRequiredAsync(_key, RolloutRecord.Write(unpausedPlan.Rollout), cancellationToken);

        // Without the record, a restarted operator would not know about a cluster that starts now.
        var pauseHold = CreateHoldIfWriteFailed(writeResult);
        var plan = pauseHold is null ? unpausedPlan : RolloutPlanner.Decide(CreateInput(currentRollout, target, pauseHold));
        _rollout = currentRollout is null ? null : plan.Rollout;

        // Polls retry the write only during a rollout. At other times, nothing would clear the pause.
        _pause = plan.Report is null ? null : pauseHold;
        _lastDecision = SummarizeDecision(plan);
        return plan.Holds.ToDictionary(hold => hold.Key, hold => new HeldCluster(hold.Value.Blocker, input.FindRunningManifest(hold.Key)));
    }

    private RolloutHold? CreateHoldIfWriteFailed(RecordWrite writeResult) =>
        writeResult switch
        {
            RecordWrite.Denied => RolloutHold.CreateForUnwritableRecord(records.Location),
            RecordWrite.Inactive => RolloutHold.CreateForInactiveReplica(),
            _ => null,
        };

    private static IEnumerable<SourcedManifest> ListUnappliedManifests(RolloutPlan plan, RolloutTarget target)
    {
        var unappliedMembers = plan.Members.Where(member => member.Stage is not (RolloutStage.Soaking or RolloutStage.Done));
        var unappliedClusters = unappliedMembers.Select(member => member.Key).ToHashSet();
        return target.Manifests.Where(manifest => unappliedClusters.Contains(manifest.Cluster));
    }

    private static Decision SummarizeDecision(RolloutPlan plan)
    {
        var outcomes = plan.Members.Where(member => member.HasStarted).ToDictionary(member => member.Key, member => member.Outcome);
        foreach (var cluster in plan.StartingClusters)
        {
            // The cluster's previous outcome refers to the old spec.
            outcomes[cluster] = ClusterOutcome.InProgress;
        }

        var waitingClusters = plan
            .Members.Where(member => plan.Holds.ContainsKey(member.Key) && !member.IsBlocked)
            .Select(member => member.Key);
        var invalidClusters = plan.Members.Where(member => member.Desired is null).Select(member => member.Key);
        return new(plan.Report, plan.NextSoakEnd, outcomes, [.. waitingClusters], [.. invalidClusters]);
    }

    /// <inheritdoc cref="WaitingReviews.RestorePlan"/>
    public SourcedManifest RestoreReview(SourcedManifest manifest) => _reviews.RestorePlan(manifest);

    /// <summary>Returns the planner's input for a revision. This method changes nothing, so reviews can call it at any time.</summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<RolloutInput> CreateInputAsync(RolloutTarget target, CancellationToken cancellationToken) =>
        CreateInput(await LoadRolloutAsync(cancellationToken), target, _pause);

    private RolloutInput CreateInput(Rollout? rollout, RolloutTarget target, RolloutHold? pause) =>
        new(waves, rollout ?? Rollout.None, target, FindReport, time.GetUtcNow())
        {
            FindLastReport = cluster => reports.Find(repository, cluster),
            Pause = pause,
        };

    /// <summary>Returns the current rollout, or null if the API server denies access to its record.</summary>
    private async Task<Rollout?> LoadRolloutAsync(CancellationToken cancellationToken)
    {
        if (_rollout is { } currentRollout)
        {
            return currentRollout;
        }

        var (recordText, isDenied) = await records.TryReadAsync(_key, cancellationToken);
        return isDenied ? null : RolloutRecord.Read(recordText ?? "");
    }

    /// <summary>
    /// Clears the stored rollout state after waves are removed from the configuration. If waves were enabled again later, the stale state
    /// would hold clusters at an old revision.
    /// </summary>
    private async Task ClearRecordAsync(CancellationToken cancellationToken)
    {
        if (_isRecordCleared)
        {
            return;
        }

        var record = await records.ReadAsync(_key, cancellationToken);
        if (string.IsNullOrEmpty(record))
        {
            _isRecordCleared = true;
            return;
        }

        var writeResult = await records.WriteRequiredAsync(_key, "", cancellationToken);
        _isRecordCleared = writeResult == RecordWrite.Stored;
    }

    private ClusterReport? FindReport(ClusterKey cluster) => reports.IsPending(cluster) ? null : reports.Find(repository, cluster);

    /// <param name="Outcomes">The outcome of each cluster that has started a change, at the time of the decision.</param>
    /// <param name="WaitingClusters">The held clusters that become urgent if they report that they are blocked.</param>
    /// <param name="InvalidClusters">
    /// The clusters with invalid manifests, which leave their waves if they report that they are suspended.
    /// </param>
    private sealed record Decision(
        RolloutReport? Report,
        DateTimeOffset? DueAt,
        IReadOnlyDictionary<ClusterKey, ClusterOutcome> Outcomes,
        HashSet<ClusterKey> WaitingClusters,
        HashSet<ClusterKey> InvalidClusters
    );
}
