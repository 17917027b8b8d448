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

/// <summary>A wave that has not passed a change that a cluster is waiting for.</summary>
/// <param name="Tests">The wave's clusters that could provide the evidence, or that failed.</param>
/// <param name="Approval">The digest that lets the change proceed without this wave.</param>
internal sealed record MissingEvidence(
    RolloutChange Change,
    Wave Wave,
    ImmutableArray<(ClusterKey Cluster, TestState State)> Tests,
    string Approval
)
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

    public List<MissingEvidence> FindMissing(RolloutMember member)
    {
        List<MissingEvidence> missing = [];
        foreach (var (index, change) in changes.Index())
        {
            if (change.Parts.GetValueOrDefault(member.Key) is not { } part)
            {
                continue;
            }

            var awaitedFields = ListFields(part, edit => member.MayContainEdit(edit) && member.Running.Value?.HasEdit(edit) != true);
            var droppedFields = ListFields(part, edit => !member.MayContainEdit(edit));
            var restoredFields = ListFields(part, edit => member.Settled?.HasEdit(edit) == true);
            var isRetry = member.HasFailed || part.Edits.Any(edit => edit.Result == EditResult.Failed);
            var fields = $"{string.Join(',', awaitedFields)} {string.Join(',', droppedFields)} {string.Join(',', restoredFields)}";
            var key = (index, member.Key.Domain, member.WaveIndex, fields, isRetry);
            if (!_cache.TryGetValue(key, out var evidence))
            {
                evidence = FindMissing(change, member.Key.Domain, member.WaveIndex, awaitedFields, droppedFields, restoredFields, isRetry);
                _cache[key] = evidence;
            }

            missing.AddRange(evidence);
        }

        return missing;
    }

    private static List<string> ListFields(ChangePart part, Func<FieldEdit, bool> isMatch) =>
        [.. part.Edits.Where(isMatch).Select(edit => edit.Field)];

    /// <param name="domain">The product of the waiting cluster. Other products count only in a wave that has no part of this one.</param>
    /// <param name="awaitedFields">The fields in which the waiting cluster would receive the change.</param>
    /// <param name="droppedFields">The fields in which a later commit has replaced the change for the waiting cluster.</param>
    /// <param name="restoredFields">The fields that return to a value that the cluster has run. No other field stands for them.</param>
    /// <param name="isRetry">Whether the waiting cluster has failed itself. The failures of other clusters then do not hold it.</param>
    private List<MissingEvidence> FindMissing(
        RolloutChange change,
        string domain,
        int ownWave,
        List<string> awaitedFields,
        List<string> droppedFields,
        List<string> restoredFields,
        bool isRetry
    )
    {
        List<MissingEvidence> untested = [];
        List<MissingEvidence> failures = [];
        var partsByWave = change.Parts.Where(part => part.Value.Wave <= ownWave).GroupBy(part => part.Value.Wave);
        foreach (var parts in partsByWave.OrderBy(group => group.Key))
        {
            var wave = waves.All[parts.Key];
            var approval = change.ComputeApproval(wave);
            if (approvals.Contains(approval))
            {
                continue;
            }

            var testsByField = awaitedFields.ConvertAll(fieldName =>
                EvaluateTests(
                    SelectTests(parts, domain, fieldName, droppedFields)
                        .FindAll(test => test.Part.Edits[0].Field == fieldName || !restoredFields.Contains(fieldName))
                )
            );
            untested.AddRange(
                testsByField
                    .Where(tests => parts.Key < ownWave && !tests.IsEmpty && tests.All(test => test.State != TestState.Passed))
                    .Select(tests => new MissingEvidence(change, wave, tests, approval))
            );
            ImmutableArray<(ClusterKey, TestState)> failed =
            [
                .. testsByField.SelectMany(tests => tests).Where(test => test.State == TestState.Failed).Distinct(),
            ];
            if (!failed.IsEmpty)
            {
                failures.Add(new(change, wave, failed, approval));
            }
        }

        var isStopped = !isRetry && failures.Sum(failure => failure.Tests.Length) >= waves.StopAfterFailures;
        return isStopped ? [.. failures, .. untested] : untested;
    }

    /// <summary>
    /// Returns the tests of one field in one wave. The values may differ between manifests. If the change edits the field in no manifest of
    /// the wave, the wave's other edits stand for it, because the same change can have a different form in different manifests.
    /// </summary>
    public static List<(ClusterKey Cluster, ChangePart Part)> SelectTests(
        IGrouping<int, KeyValuePair<ClusterKey, ChangePart>> wave,
        string domain,
        string fieldName,
        List<string> droppedFields
    )
    {
        var hasDomain = wave.Any(part => part.Key.Domain == domain);
        var parts = wave.Where(part => !hasDomain || part.Key.Domain == domain).ToList();
        var hasField = parts.Any(part => part.Value.Edits.Any(edit => edit.Field == fieldName));
        return
        [
            .. from part in parts
            let edits = part.Value.Edits.RemoveAll(edit => hasField ? edit.Field != fieldName : droppedFields.Contains(edit.Field))
            where !edits.IsEmpty
            select (part.Key, part.Value with { Edits = edits }),
        ];
    }

    private ImmutableArray<(ClusterKey Cluster, TestState State)> EvaluateTests(List<(ClusterKey Cluster, ChangePart Part)> tests) =>
        [
            .. from test in tests
            let openEdits = test.Part.Edits.RemoveAll(edit => edit.Result == EditResult.Passed)
            select (test.Cluster, EvaluateTest(members.GetValueOrDefault(test.Cluster), openEdits)),
        ];

    /// <param name="member">The cluster, or null if Git no longer defines it.</param>
    /// <param name="openEdits">The edits that the cluster has not passed.</param>
    private static TestState EvaluateTest(RolloutMember? member, ImmutableArray<FieldEdit> openEdits)
    {
        if (openEdits.IsEmpty)
        {
            return TestState.Passed;
        }

        var isDesired =
            member is not null && openEdits.All(edit => edit == FieldEdit.Unreadable || (member.Desired?.HasEdit(edit) ?? true));
        var isStopped = isDesired && openEdits.Any(edit => edit != FieldEdit.Unreadable && member!.Desired?.TestsEdit(edit) == false);
        var isInProgress = member?.Stage is RolloutStage.Pending or RolloutStage.Updating or RolloutStage.Soaking or RolloutStage.Invalid;
        if (isInProgress && isDesired && !isStopped)
        {
            return TestState.Running;
        }

        var isFailing = isDesired && member?.Stage == RolloutStage.Failed;
        if (isFailing || openEdits.Any(edit => edit.Result == EditResult.Failed))
        {
            return TestState.Failed;
        }

        return member?.Stage switch
        {
            null => TestState.Removed,
            RolloutStage.Suspended when isDesired => TestState.Suspended,
            _ => isStopped ? TestState.Stopped : TestState.Reverted,
        };
    }
}
