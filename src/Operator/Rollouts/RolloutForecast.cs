using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Describes for a reviewer what the planner would decide after a merge.</summary>
/// <param name="BlockedReason">
/// The reason why a cluster that the merge changes cannot start until a person acts, or null if all can.
/// </param>
internal sealed record RolloutForecast(ImmutableArray<string> Lines, string? BlockedReason)
{
    public static readonly RolloutForecast None = new([], null);

    private const int MaxNames = 5;

    /// <summary>
    /// Returns one entry for the clusters that skip the waves, one for each wave, and one for each reason that blocks clusters or
    /// delays a fix. The entries have no trailing period. The result is empty if the merge does not affect the rollout, or if it only
    /// starts a single cluster.
    /// </summary>
    /// <param name="input">The planner's input, with the result of the merge as its target.</param>
    /// <param name="changedClusters">The clusters whose manifests the merge adds, edits, invalidates or removes.</param>
    public static RolloutForecast Create(RolloutInput input, IEnumerable<ClusterKey> changedClusters)
    {
        var plan = RolloutPlanner.Decide(input);
        var pendingMembers = plan.Members.Where(member => member.Stage == RolloutStage.Pending).ToDictionary(member => member.Key);
        var affectsRollout =
            plan.StartingClusters.Any() || changedClusters.Any(cluster => pendingMembers.ContainsKey(cluster) || IsInChange(plan, cluster));
        var isTrivial = plan.Holds.Count == 0 && pendingMembers.Count <= 1;
        if (!affectsRollout || isTrivial)
        {
            return None;
        }

        return new(DescribePlan(input.Waves, plan, pendingMembers), FindBlockedReason(plan, pendingMembers));
    }

    private static bool IsInChange(RolloutPlan plan, ClusterKey cluster) =>
        plan.Rollout.Changes.Any(change => change.Parts.ContainsKey(cluster));

    private static ImmutableArray<string> DescribePlan(Waves waves, RolloutPlan plan, Dictionary<ClusterKey, RolloutMember> pendingMembers)
    {
        List<string> lines = [];
        var immediateClusters = plan
            .StartingClusters.Where(cluster => pendingMembers[cluster] is { SkipsWaves: true } or { IsUrgent: true })
            .ToHashSet();
        if (immediateClusters.Count > 0)
        {
            lines.Add($"immediately, without waiting for a wave: {RolloutHold.FormatClusterNames(immediateClusters, MaxNames)}");
        }

        var blockingHolds = plan.Holds.Where(hold => hold.Value.NeedsPerson).ToList();
        var waveClusters = pendingMembers.Keys.Except(immediateClusters).Except(blockingHolds.Select(hold => hold.Key)).ToHashSet();
        if (waveClusters.Count > 0)
        {
            lines.AddRange(DescribeWaves(waves, plan, waveClusters));
        }

        var delayedFixes = plan.Holds.Where(hold => pendingMembers[hold.Key].IsUrgent && !hold.Value.NeedsPerson);
        lines.AddRange(DescribeHolds("delayed although it may be a fix", delayedFixes));
        lines.AddRange(DescribeHolds("blocked", blockingHolds));
        return [.. lines];
    }

    private static string? FindBlockedReason(RolloutPlan plan, Dictionary<ClusterKey, RolloutMember> pendingMembers)
    {
        // Clusters that the merge does not edit are ignored, so that a revert or a partial fix can be merged during a stopped rollout.
        var blockingHolds = plan.Holds.Where(hold => hold.Value.NeedsPerson && !pendingMembers[hold.Key].Edits.IsEmpty).ToList();
        if (blockingHolds.Count == 0)
        {
            return null;
        }

        var clusterNames = RolloutHold.FormatClusterNames(blockingHolds.Select(hold => hold.Key), MaxNames);
        return $"{clusterNames} would be blocked: {blockingHolds[0].Value.Blocker.Reason}";
    }

    /// <param name="waveClusters">The pending clusters that start with their waves.</param>
    private static IEnumerable<string> DescribeWaves(Waves waves, RolloutPlan plan, HashSet<ClusterKey> waveClusters)
    {
        var lastWaveIndex = plan.Members.Where(member => waveClusters.Contains(member.Key)).Max(member => member.WaveIndex);
        var unfinishedWaveNames = plan.Report!.Waves.Where(wave => !wave.IsOver).Select(wave => wave.Name).ToHashSet();
        var membersByWave = plan
            .Members.Where(member => member.WaveIndex <= lastWaveIndex && unfinishedWaveNames.Contains(waves.All[member.WaveIndex].Name))
            .GroupBy(member => member.WaveIndex)
            .OrderBy(group => group.Key)
            .ToList();
        foreach (var (index, members) in membersByWave.Index())
        {
            var wave = waves.All[members.Key];
            var startingClusters = members.Select(member => member.Key).Where(waveClusters.Contains).ToList();
            var clustersText = startingClusters.Count > 0 ? RolloutHold.FormatClusterNames(startingClusters, MaxNames) : "in progress";
            var limitSuffix = wave.AtOnce > 0 && wave.AtOnce < members.Count() ? $", {wave.AtOnce} at a time" : "";
            var waitSuffix = members.Key == lastWaveIndex ? "" : DescribeWait(wave);
            yield return $"wave {index + 1} of {membersByWave.Count} ({wave.Name}): {clustersText}{limitSuffix}{waitSuffix}";
        }

        yield return waves.StopAfterFailures == 1
            ? "the rollout stops if any cluster fails"
            : $"the rollout stops if {waves.StopAfterFailures} clusters fail";
    }

    private static IEnumerable<string> DescribeHolds(string label, IEnumerable<KeyValuePair<ClusterKey, RolloutHold>> holds) =>
        holds
            .GroupBy(hold => hold.Value.Text, hold => hold.Key)
            .Select(group => $"{label}: {RolloutHold.FormatClusterNames(group, MaxNames)}. Reason: {group.Key}");

    private static string DescribeWait(Wave wave) =>
        wave.Soak > TimeSpan.Zero
            ? $". The next wave starts when every cluster in this wave has been healthy for {AgeText.Format(wave.Soak)}"
            : ". The next wave starts when every cluster in this wave has converged";
}
