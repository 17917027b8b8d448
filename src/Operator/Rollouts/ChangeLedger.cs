using GitOpsOperator.Reconcile.Approvals;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Records which clusters each commit edited, and whether those clusters passed or failed with the edits.</summary>
internal static class ChangeLedger
{
    /// <summary>Returns the rollout's changes with the edits of the newest revision and the current results.</summary>
    public static ImmutableArray<RolloutChange> Update(RolloutInput input, IReadOnlyDictionary<ClusterKey, RolloutMember> members)
    {
        var changes = input.Rollout.Changes;

        // A manifest can become valid without a commit, for example after an upgrade of the operator or a change to its policy.
        var isNewRevision = input.Rollout.SeenRevision != input.Target.Revision;
        if (isNewRevision || members.Values.Any(member => !member.Edits.IsEmpty || IsCorrected(changes, member)))
        {
            changes = AddRevision(changes, input.Rollout.SeenRevision ?? input.Rollout.Base ?? "", members);
        }

        return [.. changes.Select(change => RecordResults(change, members)).Where(change => IsDesired(change, members))];
    }

    /// <summary>
    /// Returns the changes that must outlast a finished rollout, because a suspended, failed or invalid cluster has not passed them. Among
    /// the clusters that passed, one cluster for each wave and set of fields is enough evidence.
    /// </summary>
    public static ImmutableArray<RolloutChange> ListUnfinished(
        ImmutableArray<RolloutChange> changes,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members
    ) =>
        [
            .. from change in changes
            where change.Parts.Any(part => !part.Value.HasPassed && !part.Value.IsUnreadable)
            where change.Parts.Any(part => !part.Value.HasPassed && IsDesired(part.Key, part.Value, members))
            let passes = change.Parts.Where(part => part.Value.HasPassed)
            let evidence = passes.DistinctBy(part => (part.Value.Wave, string.Join(',', part.Value.Edits.Select(edit => edit.Field))))
            select change with
            {
                Parts = change.Parts.RemoveRange(passes.Select(part => part.Key).Except(evidence.Select(part => part.Key))),
            },
        ];

    private static ImmutableArray<RolloutChange> AddRevision(
        ImmutableArray<RolloutChange> changes,
        string previousRevision,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members
    )
    {
        var editedMembers = members.Values.Where(member => !member.Edits.IsEmpty).ToList();
        var edits = editedMembers.ToDictionary(
            member => member.Key,
            member => member.IsReturning ? ListUnrecordedEdits(changes, member) : member.Edits
        );
        var correctedMembers = members.Values.Where(member => IsCorrected(changes, member)).ToList();
        var otherMembers = editedMembers.ExceptBy(correctedMembers.Select(member => member.Key), member => member.Key);
        var newestFields = otherMembers.SelectMany(member => member.Edits).Select(edit => edit.Field).ToHashSet();
        var newMembers = editedMembers.ConvertAll(member => member with { Commits = FindOriginalCommits(changes, member) });
        var openChanges = changes.Select(change => AddMatchingMembers(change, newMembers)).ToList();
        foreach (var member in correctedMembers)
        {
            var assignedEdits = AssignCorrection(openChanges, member, newestFields);
            edits[member.Key] = edits.GetValueOrDefault(member.Key, []).RemoveAll(assignedEdits.Contains);
        }

        var parts = CreateParts(members.Values, edits);

        if (parts.Values.All(part => part.IsUnreadable))
        {
            return [.. openChanges];
        }

        // A review cannot always tell whether a pull request edits an invalid manifest, and it must compute the same ID.
        var content = parts
            .Where(part => !part.Value.IsUnreadable)
            .SelectMany(part => part.Value.Edits.Select(edit => $"{part.Key} {edit.Field} {edit.Value}"));
        var newChange = new RolloutChange(ContentDigest.Compute(content.Prepend(previousRevision)), parts);
        return [.. openChanges, newChange, .. InheritedTests.List(newChange, openChanges, members)];
    }

    private static ImmutableSortedDictionary<ClusterKey, ChangePart> CreateParts(
        IEnumerable<RolloutMember> members,
        Dictionary<ClusterKey, ImmutableArray<FieldEdit>> edits
    )
    {
        var parts = ImmutableSortedDictionary.CreateBuilder<ClusterKey, ChangePart>();
        foreach (var member in members)
        {
            if (edits.GetValueOrDefault(member.Key, []) is { IsEmpty: false } ownEdits)
            {
                parts[member.Key] = CreatePart(member, ownEdits);
            }
            else if (member.HasUnreadableEdits)
            {
                parts[member.Key] = new(member.WaveIndex, member.Commits, [FieldEdit.Unreadable]);
            }
        }

        return parts.ToImmutable();
    }

    private static ImmutableArray<FieldEdit> ListUnrecordedEdits(ImmutableArray<RolloutChange> changes, RolloutMember member) =>
        member.Edits.RemoveAll(edit => changes.Any(change => change.Parts.GetValueOrDefault(member.Key)?.Edits.Any(edit.IsSameAs) == true));

    /// <summary>Reverting a correction would make the manifest invalid again, so messages name the commit that preceded it.</summary>
    private static ImmutableArray<string> FindOriginalCommits(ImmutableArray<RolloutChange> changes, RolloutMember member) =>
        changes.FirstOrDefault(change => AwaitsCorrection(change, member.Key))?.Parts[member.Key].Commits ?? member.Commits;

    private static bool IsCorrected(ImmutableArray<RolloutChange> changes, RolloutMember member) =>
        !member.IsUnreadable && changes.Any(change => AwaitsCorrection(change, member.Key));

    private static bool AwaitsCorrection(RolloutChange change, ClusterKey cluster) =>
        change.Parts.GetValueOrDefault(cluster) is { IsUnreadable: true };

    /// <summary>An edit has passed from the start if it restores a value of the known good spec that the cluster runs.</summary>
    private static ChangePart CreatePart(RolloutMember member, IEnumerable<FieldEdit> edits)
    {
        var evaluatedEdits = edits.Select(edit => IsKnownGood(edit) ? edit with { Result = EditResult.Passed } : edit);
        return new(member.WaveIndex, member.Commits, [.. evaluatedEdits]);

        bool IsKnownGood(FieldEdit edit) => member.RunsKnownGoodSpec && member.Running.Value?.TestsEdit(edit) == true;
    }

    /// <summary>
    /// Adds clusters to an earlier change if they now receive an identical edit. Splitting a change into several commits therefore does not
    /// bypass a wave, and another cluster of a wave can take over the test.
    /// </summary>
    private static RolloutChange AddMatchingMembers(RolloutChange change, List<RolloutMember> editedMembers)
    {
        var values = change.Parts.Values.SelectMany(part => part.Edits).Select(edit => (edit.Field, edit.Value)).ToHashSet();
        var parts = change.Parts.ToBuilder();
        foreach (var member in editedMembers)
        {
            var part = parts.GetValueOrDefault(member.Key);
            ImmutableArray<FieldEdit> ownEdits = part is null || part.Edits[0].Field == FieldEdit.Unreadable.Field ? [] : part.Edits;
            var newEdits = member.Edits.Where(edit => values.Contains((edit.Field, edit.Value)) && !ownEdits.Any(edit.IsSameAs)).ToList();
            if (newEdits.Count > 0)
            {
                var newPart = CreatePart(member, newEdits);
                var ownCommits = ownEdits.IsEmpty ? [] : part!.Commits;
                parts[member.Key] = newPart with
                {
                    Commits = part is { IsUnreadable: true } ? part.Commits : [.. newPart.Commits.Union(ownCommits)],
                    Edits = [.. newPart.Edits.UnionBy(ownEdits, edit => edit.Field)],
                };
            }
        }

        return change with
        {
            Parts = parts.ToImmutable(),
        };
    }

    /// <summary>
    /// Assigns the edits of a corrected manifest to the changes that were made while it was invalid. An edit belongs to the newest change
    /// that edits the same field in another manifest. A correction that rolls the cluster back contains none of the changes.
    /// </summary>
    /// <param name="newestFields">The fields that the correcting commit edits in other manifests.</param>
    /// <returns>The assigned edits. The other edits belong to the correcting commit.</returns>
    private static HashSet<FieldEdit> AssignCorrection(List<RolloutChange> changes, RolloutMember member, HashSet<string> newestFields)
    {
        var pendingEdits = member.Edits.Where(edit => !member.IsRollback && !newestFields.Contains(edit.Field)).ToList();
        var unmatchedEdits = pendingEdits.Where(edit => !changes.Any(change => EditsField(change, edit.Field))).ToList();
        HashSet<FieldEdit> assignedEdits = [];
        for (var index = changes.Count - 1; index >= 0; index--)
        {
            var change = changes[index];
            if (change.Parts.GetValueOrDefault(member.Key) is not { } part)
            {
                continue;
            }

            var ownEdits = pendingEdits.FindAll(edit => part.IsUnreadable ? EditsField(change, edit.Field) : part.Edits.Any(edit.IsSameAs));
            pendingEdits.RemoveAll(ownEdits.Contains);
            assignedEdits.UnionWith(ownEdits);
            if (part.IsUnreadable)
            {
                assignedEdits.UnionWith(unmatchedEdits);
                part = part with { Edits = [.. ownEdits.Concat(unmatchedEdits).DefaultIfEmpty(FieldEdit.Withdrawn)] };
                changes[index] = change with { Parts = change.Parts.SetItem(member.Key, part) };
            }
        }

        return assignedEdits;

        static bool EditsField(RolloutChange change, string fieldName) =>
            change.Parts.Values.Any(part => part.Edits.Any(edit => edit.Field == fieldName));
    }

    private static RolloutChange RecordResults(RolloutChange change, IReadOnlyDictionary<ClusterKey, RolloutMember> members)
    {
        var parts = change.Parts.ToBuilder();
        foreach (var (cluster, part) in change.Parts)
        {
            if (members.GetValueOrDefault(cluster) is { } member && IsOutdated(part, member))
            {
                parts[cluster] = new(
                    member.WaveIndex,
                    part.Commits,
                    [.. part.Edits.Select(edit => edit with { Result = EvaluateEdit(member, edit) })]
                );
            }
        }

        return change with
        {
            Parts = parts.ToImmutable(),
        };

        static bool IsOutdated(ChangePart part, RolloutMember member) =>
            member.WaveIndex != part.Wave || part.Edits.Any(edit => EvaluateEdit(member, edit) != edit.Result);
    }

    /// <summary>A failure is attributed to the edits that the cluster is testing. After the soak time, it is attributed to all.</summary>
    private static EditResult EvaluateEdit(RolloutMember member, FieldEdit edit)
    {
        return member.Stage switch
        {
            RolloutStage.Done when member.Desired!.TestsEdit(edit) => EditResult.Passed,
            RolloutStage.Failed when member.Desired?.HasEdit(edit) == true && MayHaveCausedFailure() => EditResult.Failed,
            _ => edit.Result,
        };

        bool MayHaveCausedFailure() => edit.Result != EditResult.Passed || member.Entry!.Kind == EntryKind.Done;
    }

    private static bool IsDesired(RolloutChange change, IReadOnlyDictionary<ClusterKey, RolloutMember> members) =>
        change.Parts.Any(part => IsDesired(part.Key, part.Value, members));

    private static bool IsDesired(ClusterKey cluster, ChangePart part, IReadOnlyDictionary<ClusterKey, RolloutMember> members) =>
        members.GetValueOrDefault(cluster) is { } member && (part.IsUnreadable || part.Edits.Any(member.MayContainEdit));
}
