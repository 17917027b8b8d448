namespace GitOpsOperator.Operator.Rollouts;

internal enum TestState
{
    /// <summary>The cluster has run the change through its soak time.</summary>
    Passed,

    /// <summary>The cluster is running the change, or will run it.</summary>
    Running,

    /// <summary>The cluster failed with the change, and is not trying it again.</summary>
    Failed,

    /// <summary>The cluster has the change in Git, but was suspended before its soak time ended.</summary>
    Suspended,

    /// <summary>The cluster has the change in Git, but runs no members because it is hibernating or deleted.</summary>
    Stopped,

    /// <summary>The cluster's manifest was removed from Git before the soak time ended.</summary>
    Removed,

    /// <summary>A later commit reverted or overwrote the change in the cluster's manifest before the soak time ended.</summary>
    Reverted,
}

internal readonly record struct ClusterTest(ClusterKey Cluster, TestState State);

/// <summary>A wave that has not passed a change that a cluster is waiting for.</summary>
/// <param name="Tests">The wave's clusters that could provide the evidence, or that failed.</param>
/// <param name="Approval">The digest that lets the change proceed without this wave.</param>
internal sealed record MissingEvidence(RolloutChange Change, Wave Wave, ImmutableArray<ClusterTest> Tests, string Approval)
{
    /// <summary>True if the wave can still pass the change without a new commit.</summary>
    public bool CanStillPass => Tests.Any(test => test.State == TestState.Running);
}

/// <summary>
/// Enforces the invariant of rollouts: a cluster starts a change only after every earlier wave that the change affects has run it through
/// the soak time, or after a person has approved it.
/// </summary>
/// <param name="approvals">The digests in the approval annotations of all manifests.</param>
internal sealed class WaveEvidence(
    Waves waves,
    ImmutableArray<RolloutChange> changes,
    IReadOnlyDictionary<ClusterKey, RolloutMember> members,
    IReadOnlySet<string> approvals
)
{
    /// <summary>Clusters with the same edited fields get the same answer, so the work is linear in the size of a fleet.</summary>
    private readonly Dictionary<(int Change, string Domain, int Wave, string Fields, bool IsRetry), List<MissingEvidence>> _cache = [];

    public List<MissingEvidence> FindMissingEvidence(RolloutMember member)
    {
        List<MissingEvidence> missingEvidence = [];
        foreach (var (changeIndex, change) in changes.Index())
        {
            if (change.Parts.GetValueOrDefault(member.Key) is not { } part)
            {
                continue;
            }

            var awaitedFields = ListFields(part, edit => member.MayContainEdit(edit) && !member.HasReceivedEdit(edit));
            var droppedFields = ListFields(part, edit => !member.MayContainEdit(edit));
            var restoredFields = ListFields(part, edit => member.SettledManifest?.HasEdit(edit) == true);
            var isRetry = member.HasFailed || part.Edits.Any(edit => edit.Result == EditResult.Failed);
            var fieldsKey = $"{string.Join(',', awaitedFields)} {string.Join(',', droppedFields)} {string.Join(',', restoredFields)}";
            var cacheKey = (changeIndex, member.Key.Domain, member.WaveIndex, fieldsKey, isRetry);
            if (!_cache.TryGetValue(cacheKey, out var evidence))
            {
                evidence = FindMissingEvidence(
                    change,
                    member.Key.Domain,
                    member.WaveIndex,
                    awaitedFields,
                    droppedFields,
                    restoredFields,
                    isRetry
                );
                _cache[cacheKey] = evidence;
            }

            missingEvidence.AddRange(evidence);
        }

        return missingEvidence;
    }

    private static List<string> ListFields(ChangePart part, Func<FieldEdit, bool> isMatch) =>
        [.. part.Edits.Where(isMatch).Select(edit => edit.Field)];

    /// <param name="domain">The product of the waiting cluster. Other products count only in a wave that has no part of this one.</param>
    /// <param name="awaitedFields">The fields in which the waiting cluster would receive the change.</param>
    /// <param name="droppedFields">The fields in which a later commit has replaced the change for the waiting cluster.</param>
    /// <param name="restoredFields">The fields that return to a value that the cluster has run. No other field stands for them.</param>
    /// <param name="isRetry">Whether the waiting cluster has failed itself. The failures of other clusters then do not hold it.</param>
    private List<MissingEvidence> FindMissingEvidence(
        RolloutChange change,
        string domain,
        int ownWaveIndex,
        List<string> awaitedFields,
        List<string> droppedFields,
        List<string> restoredFields,
        bool isRetry
    )
    {
        List<MissingEvidence> untestedWaves = [];
        List<MissingEvidence> failedWaves = [];
        var partsByWave = change.Parts.Where(part => part.Value.Wave <= ownWaveIndex).GroupBy(part => part.Value.Wave);
        foreach (var parts in partsByWave.OrderBy(group => group.Key))
        {
            var wave = waves.All[parts.Key];
            var approval = change.ComputeApproval(wave);
            if (approvals.Contains(approval))
            {
                continue;
            }

            var isEarlierWave = parts.Key < ownWaveIndex;
            List<ClusterTest> failedTests = [];
            foreach (var fieldName in awaitedFields)
            {
                var tests = EvaluateFieldTests(parts, domain, fieldName, droppedFields, isRestored: restoredFields.Contains(fieldName));
                failedTests.AddRange(tests.Where(test => test.State == TestState.Failed));
                if (isEarlierWave && !tests.IsEmpty && tests.All(test => test.State != TestState.Passed))
                {
                    untestedWaves.Add(new(change, wave, tests, approval));
                }
            }

            if (failedTests.Count > 0)
            {
                failedWaves.Add(new(change, wave, [.. failedTests.Distinct()], approval));
            }
        }

        var hasTooManyFailures = !isRetry && failedWaves.Sum(failure => failure.Tests.Length) >= waves.StopAfterFailures;
        return hasTooManyFailures ? [.. failedWaves, .. untestedWaves] : untestedWaves;
    }

    /// <summary>
    /// Returns the tests of one field in one wave. The values may differ between manifests. If the change edits the field in no manifest of
    /// the wave, the wave's other edits stand for it, because the same change can have a different form in different manifests.
    /// </summary>
    public static List<ClusterPart> SelectTests(
        IGrouping<int, KeyValuePair<ClusterKey, ChangePart>> waveParts,
        string domain,
        string fieldName,
        List<string> droppedFields
    )
    {
        var waveHasDomain = waveParts.Any(part => part.Key.Domain == domain);
        var candidateParts = waveParts.Where(part => !waveHasDomain || part.Key.Domain == domain).ToList();
        var waveEditsField = candidateParts.SelectMany(part => part.Value.Edits).Any(edit => edit.Field == fieldName);
        List<ClusterPart> tests = [];
        foreach (var (cluster, part) in candidateParts)
        {
            var testedEdits = waveEditsField
                ? part.Edits.RemoveAll(edit => edit.Field != fieldName)
                : part.Edits.RemoveAll(edit => droppedFields.Contains(edit.Field));
            if (!testedEdits.IsEmpty)
            {
                tests.Add(new(cluster, part with { Edits = testedEdits }));
            }
        }

        return tests;
    }

    private ImmutableArray<ClusterTest> EvaluateFieldTests(
        IGrouping<int, KeyValuePair<ClusterKey, ChangePart>> waveParts,
        string domain,
        string fieldName,
        List<string> droppedFields,
        bool isRestored
    )
    {
        var testedParts = SelectTests(waveParts, domain, fieldName, droppedFields);
        if (isRestored)
        {
            testedParts.RemoveAll(test => test.Part.Edits[0].Field != fieldName);
        }

        return [.. testedParts.Select(EvaluatePart)];
    }

    private ClusterTest EvaluatePart(ClusterPart test)
    {
        var openEdits = test.Part.Edits.RemoveAll(edit => edit.Result == EditResult.Passed);
        var state = openEdits.IsEmpty ? TestState.Passed : EvaluateOpenEdits(members.GetValueOrDefault(test.Cluster), openEdits);
        return new(test.Cluster, state);
    }

    /// <param name="member">The cluster, or null if Git no longer defines it.</param>
    /// <param name="openEdits">The edits that the cluster has not passed.</param>
    private static TestState EvaluateOpenEdits(RolloutMember? member, ImmutableArray<FieldEdit> openEdits)
    {
        var hasFailedEdit = openEdits.Any(edit => edit.Result == EditResult.Failed);
        if (member is null)
        {
            return hasFailedEdit ? TestState.Failed : TestState.Removed;
        }

        var readableEdits = openEdits.Where(edit => edit != FieldEdit.Unreadable);
        var areEditsInGit = member.Desired is null || readableEdits.All(member.Desired.HasEdit);
        if (!areEditsInGit)
        {
            return hasFailedEdit ? TestState.Failed : TestState.Reverted;
        }

        var isClusterStopped = member.Desired is not null && !readableEdits.All(member.Desired.CanTestEdit);
        return EvaluateEditsInGit(member.Stage, hasFailedEdit, isClusterStopped);
    }

    private static TestState EvaluateEditsInGit(RolloutStage stage, bool hasFailedEdit, bool isClusterStopped)
    {
        var isInProgress = stage is RolloutStage.Pending or RolloutStage.Updating or RolloutStage.Soaking or RolloutStage.Invalid;
        if (isInProgress && !isClusterStopped)
        {
            return TestState.Running;
        }

        if (hasFailedEdit || stage == RolloutStage.Failed)
        {
            return TestState.Failed;
        }

        if (stage == RolloutStage.Suspended)
        {
            return TestState.Suspended;
        }

        return isClusterStopped ? TestState.Stopped : TestState.Reverted;
    }
}
