using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Records which clusters each commit edited, and whether those clusters passed or failed with the edits.</summary>
internal static class ChangeLedger
{
    /// <summary>Returns the rollout's changes with the edits of the newest revision and the current results.</summary>
    public static ImmutableArray<RolloutChange> RecordEditsAndResults(
        RolloutInput input,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members
    )
    {
        var changes = input.Rollout.Changes;

        // A manifest can become valid without a commit, for example after an upgrade of the operator or a change to its policy.
        var isNewRevision = input.Rollout.SeenRevision != input.Target.Revision;
        if (isNewRevision || members.Values.Any(member => !member.Edits.IsEmpty || IsCorrected(changes, member)))
        {
            var previousRevision = input.Rollout.SeenRevision ?? input.Rollout.Base ?? "";
            changes = AddRevision(changes, previousRevision, members);
        }

        var changesWithResults = changes.Select(change => RecordResults(change, members));
        return [.. changesWithResults.Where(change => IsStillInGit(change, members))];
    }

    /// <summary>
    /// Returns the changes that must outlast a finished rollout, because a suspended, failed or invalid cluster has not passed them. Among
    /// the clusters that passed, one cluster for each wave and set of fields is enough evidence.
    /// </summary>
    public static ImmutableArray<RolloutChange> ListUnfinishedChanges(
        ImmutableArray<RolloutChange> changes,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members
    ) => [.. changes.Where(change => IsUnfinished(change, members)).Select(RemoveRedundantPassedParts)];

    private static bool IsUnfinished(RolloutChange change, IReadOnlyDictionary<ClusterKey, RolloutMember> members)
    {
        var hasOpenReadablePart = change.Parts.Values.Any(part => !part.HasPassed && !part.IsUnreadable);
        return hasOpenReadablePart && change.Parts.Any(part => !part.Value.HasPassed && IsStillInGit(part.Key, part.Value, members));
    }

    private static RolloutChange RemoveRedundantPassedParts(RolloutChange change)
    {
        HashSet<(int Wave, string Fields)> provenFieldSets = [];
        List<ClusterKey> redundantClusters = [];
        foreach (var (cluster, part) in change.Parts.Where(part => part.Value.HasPassed))
        {
            var fields = string.Join(',', part.Edits.Select(edit => edit.Field));
            var isFirstEvidence = provenFieldSets.Add((part.Wave, fields));
            if (!isFirstEvidence)
            {
                redundantClusters.Add(cluster);
            }
        }

        return change with
        {
            Parts = change.Parts.RemoveRange(redundantClusters),
        };
    }

    private static ImmutableArray<RolloutChange> AddRevision(
        ImmutableArray<RolloutChange> changes,
        string previousRevision,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members
    )
    {
        var editedMembers = members.Values.Where(member => !member.Edits.IsEmpty).ToList();
        var editsByCluster = editedMembers.ToDictionary(
            member => member.Key,
            member => member.IsReturning ? ListUnrecordedEdits(changes, member) : member.Edits
        );

        var membersWithOriginalCommits = editedMembers.ConvertAll(member => member with { Commits = FindOriginalCommits(changes, member) });
        var openChanges = changes.Select(change => AddMatchingMembers(change, membersWithOriginalCommits)).ToList();

        var correctedMembers = members.Values.Where(member => IsCorrected(changes, member)).ToList();
        var newestFields = ListFieldsOfUncorrectedMembers(editedMembers, correctedMembers);
        foreach (var member in correctedMembers)
        {
            var assignedEdits = AssignCorrectedEditsToChanges(openChanges, member, newestFields);
            editsByCluster[member.Key] = editsByCluster.GetValueOrDefault(member.Key, []).RemoveAll(assignedEdits.Contains);
        }

        var parts = CreateParts(members.Values, editsByCluster);
        if (parts.Values.All(part => part.IsUnreadable))
        {
            return [.. openChanges];
        }

        var newChange = new RolloutChange(ComputeChangeId(previousRevision, parts), parts);
        return [.. openChanges, newChange, .. InheritedTests.ListInheritedChanges(newChange, openChanges, members)];
    }

    private static HashSet<string> ListFieldsOfUncorrectedMembers(List<RolloutMember> editedMembers, List<RolloutMember> correctedMembers)
    {
        var uncorrectedMembers = editedMembers.ExceptBy(correctedMembers.Select(member => member.Key), member => member.Key);
        return [.. uncorrectedMembers.SelectMany(member => member.Edits).Select(edit => edit.Field)];
    }

    private static string ComputeChangeId(string previousRevision, ImmutableSortedDictionary<ClusterKey, ChangePart> parts)
    {
        List<string> lines = [previousRevision];

        // A review cannot always tell whether a pull request edits an invalid manifest, and it must compute the same ID.
        foreach (var (cluster, part) in parts.Where(part => !part.Value.IsUnreadable))
        {
            lines.AddRange(part.Edits.Select(edit => $"{cluster} {edit.Field} {edit.Value}"));
        }

        return ContentDigest.Compute(lines);
    }

    private static ImmutableSortedDictionary<ClusterKey, ChangePart> CreateParts(
        IEnumerable<RolloutMember> members,
        Dictionary<ClusterKey, ImmutableArray<FieldEdit>> editsByCluster
    )
    {
        var parts = ImmutableSortedDictionary.CreateBuilder<ClusterKey, ChangePart>();
        foreach (var member in members)
        {
            var memberEdits = editsByCluster.GetValueOrDefault(member.Key, []);
            if (!memberEdits.IsEmpty)
            {
                parts[member.Key] = CreatePart(member, memberEdits);
            }
            else if (member.HasUnreadableEdits)
            {
                parts[member.Key] = new(member.WaveIndex, member.Commits, [FieldEdit.Unreadable]);
            }
        }

        return parts.ToImmutable();
    }

    private static ImmutableArray<FieldEdit> ListUnrecordedEdits(ImmutableArray<RolloutChange> changes, RolloutMember member)
    {
        var recordedEdits = changes.SelectMany(change => change.Parts.GetValueOrDefault(member.Key)?.Edits ?? []);
        return member.Edits.RemoveAll(edit => recordedEdits.Any(edit.IsSameAs));
    }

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
        var evaluatedEdits = edits.Select(edit => RestoresKnownGoodValue(member, edit) ? edit with { Result = EditResult.Passed } : edit);
        return new(member.WaveIndex, member.Commits, [.. evaluatedEdits]);
    }

    private static bool RestoresKnownGoodValue(RolloutMember member, FieldEdit edit) =>
        member.RunsKnownGoodSpec && member.RunningManifest.Value is { } runningManifest && runningManifest.CanTestEdit(edit);

    /// <summary>
    /// Adds clusters to an earlier change if they now receive an identical edit. Splitting a change into several commits therefore does not
    /// bypass a wave, and another cluster of a wave can take over the test.
    /// </summary>
    private static RolloutChange AddMatchingMembers(RolloutChange change, List<RolloutMember> editedMembers)
    {
        var changedValues = change.Parts.Values.SelectMany(part => part.Edits).Select(edit => (edit.Field, edit.Value)).ToHashSet();
        var parts = change.Parts.ToBuilder();
        foreach (var member in editedMembers)
        {
            var recordedPart = parts.GetValueOrDefault(member.Key);
            var partWithKnownEdits = recordedPart?.Edits[0].Field == FieldEdit.Unreadable.Field ? null : recordedPart;
            var recordedEdits = partWithKnownEdits?.Edits ?? [];
            var matchingEdits = member.Edits.Where(edit => changedValues.Contains((edit.Field, edit.Value)));
            var newEdits = matchingEdits.Where(edit => !recordedEdits.Any(edit.IsSameAs)).ToList();
            if (newEdits.Count == 0)
            {
                continue;
            }

            var newPart = CreatePart(member, newEdits);
            var recordedCommits = partWithKnownEdits?.Commits ?? [];
            var commits = recordedPart is { IsUnreadable: true } ? recordedPart.Commits : [.. newPart.Commits.Union(recordedCommits)];
            parts[member.Key] = newPart with { Commits = commits, Edits = [.. newPart.Edits.UnionBy(recordedEdits, edit => edit.Field)] };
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
    private static HashSet<FieldEdit> AssignCorrectedEditsToChanges(
        List<RolloutChange> changes,
        RolloutMember member,
        HashSet<string> newestFields
    )
    {
        var pendingEdits = member.Edits.Where(edit => !member.IsRollback && !newestFields.Contains(edit.Field)).ToList();
        var unmatchedEdits = pendingEdits.FindAll(edit => !IsFieldEditedByAny(changes, edit.Field));
        HashSet<FieldEdit> assignedEdits = [];
        var newestChangesFirst = changes.Index().Reverse().ToList();
        foreach (var (index, change) in newestChangesFirst)
        {
            if (!change.Parts.TryGetValue(member.Key, out var part))
            {
                continue;
            }

            var editsOfChange = part.IsUnreadable
                ? pendingEdits.FindAll(edit => EditsField(change, edit.Field))
                : pendingEdits.FindAll(edit => part.Edits.Any(edit.IsSameAs));
            pendingEdits.RemoveAll(editsOfChange.Contains);
            assignedEdits.UnionWith(editsOfChange);
            if (part.IsUnreadable)
            {
                assignedEdits.UnionWith(unmatchedEdits);
                var correctedPart = part with { Edits = [.. editsOfChange.Concat(unmatchedEdits).DefaultIfEmpty(FieldEdit.Withdrawn)] };
                changes[index] = change with { Parts = change.Parts.SetItem(member.Key, correctedPart) };
            }
        }

        return assignedEdits;
    }

    private static bool IsFieldEditedByAny(List<RolloutChange> changes, string fieldName) =>
        changes.Exists(change => EditsField(change, fieldName));

    private static bool EditsField(RolloutChange change, string fieldName) =>
        change.Parts.Values.SelectMany(part => part.Edits).Any(edit => edit.Field == fieldName);

    private static RolloutChange RecordResults(RolloutChange change, IReadOnlyDictionary<ClusterKey, RolloutMember> members)
    {
        var parts = change.Parts.ToBuilder();
        foreach (var (cluster, part) in change.Parts)
        {
            if (members.TryGetValue(cluster, out var member) && IsPartOutdated(part, member))
            {
                var evaluatedEdits = part.Edits.Select(edit => edit with { Result = EvaluateEdit(member, edit) });
                parts[cluster] = new(member.WaveIndex, part.Commits, [.. evaluatedEdits]);
            }
        }

        return change with
        {
            Parts = parts.ToImmutable(),
        };
    }

    private static bool IsPartOutdated(ChangePart part, RolloutMember member) =>
        member.WaveIndex != part.Wave || part.Edits.Any(edit => EvaluateEdit(member, edit) != edit.Result);

    /// <summary>A failure is attributed to the edits that the cluster is testing. After the soak time, it is attributed to all.</summary>
    private static EditResult EvaluateEdit(RolloutMember member, FieldEdit edit) =>
        member.Stage switch
        {
            RolloutStage.Done when member.Desired!.CanTestEdit(edit) => EditResult.Passed,
            RolloutStage.Failed when MayHaveCausedFailure(member, edit) => EditResult.Failed,
            _ => edit.Result,
        };

    private static bool MayHaveCausedFailure(RolloutMember member, FieldEdit edit)
    {
        if (member.Desired is null || !member.Desired.HasEdit(edit))
        {
            return false;
        }

        var isUnderTest = edit.Result != EditResult.Passed;
        return isUnderTest || member.Entry!.Kind == EntryKind.Done;
    }

    private static bool IsStillInGit(RolloutChange change, IReadOnlyDictionary<ClusterKey, RolloutMember> members) =>
        change.Parts.Any(part => IsStillInGit(part.Key, part.Value, members));

    private static bool IsStillInGit(ClusterKey cluster, ChangePart part, IReadOnlyDictionary<ClusterKey, RolloutMember> members)
    {
        if (!members.TryGetValue(cluster, out var member))
        {
            return false;
        }

        return part.IsUnreadable || part.Edits.Any(member.MayContainEdit);
    }
}
