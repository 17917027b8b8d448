using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Records which clusters each commit edited, and whether those clusters passed or failed with the edits.</summary>
internal static class ChangeLedger
{
    /// <summary>Returns the rollout's changes with the edits of the newest revision and the current results.</summary>
    public static ImmutableArray<RolloutChange> Update(RolloutInput input, IReadOnlyDictionary<ClusterKey, RolloutMember> members)
    {
        var changes = input.Rollout.Changes;

        // A manifest can become valid without a commit, for example after an upgrade of the operator or a change to its policy.
        if (
            input.Rollout.Seen != input.Target.Revision
            || members.Values.Any(member => !member.Edits.IsEmpty || IsCorrected(changes, member))
        )
        {
            changes = AddRevision(changes, input.Rollout.Seen ?? input.Rollout.Base ?? "", members);
        }

        return [.. changes.Select(change => RecordResults(change, members)).Where(change => IsWanted(change, members))];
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
            where change.Parts.Any(part => !part.Value.HasPassed && IsWanted(part.Key, part.Value, members))
            let passed = change.Parts.Where(part => part.Value.HasPassed)
            let needed = passed.DistinctBy(part => (part.Value.Wave, string.Join(',', part.Value.Edits.Select(edit => edit.Field))))
            select change with
            {
                Parts = change.Parts.RemoveRange(passed.Select(part => part.Key).Except(needed.Select(part => part.Key))),
            },
        ];

    private static ImmutableArray<RolloutChange> AddRevision(
        ImmutableArray<RolloutChange> changes,
        string previous,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members
    )
    {
        var edited = members.Values.Where(member => !member.Edits.IsEmpty).ToList();
        var edits = edited.ToDictionary(
            member => member.Key,
            member => member.IsReturning ? ListUnrecorded(changes, member) : member.Edits
        );
        var corrected = members.Values.Where(member => IsCorrected(changes, member)).ToList();
        var others = edited.ExceptBy(corrected.Select(member => member.Key), member => member.Key);
        var newestFields = others.SelectMany(member => member.Edits).Select(edit => edit.Field).ToHashSet();
        var joining = edited.ConvertAll(member => member with { Commits = FindOriginalCommits(changes, member) });
        var open = changes.Select(change => Join(change, joining)).ToList();
        foreach (var member in corrected)
        {
            var assigned = AssignCorrection(open, member, newestFields);
            edits[member.Key] = edits.GetValueOrDefault(member.Key, []).RemoveAll(assigned.Contains);
        }

        var parts = ImmutableSortedDictionary.CreateBuilder<ClusterKey, ChangePart>();
        foreach (var member in members.Values)
        {
            if (edits.GetValueOrDefault(member.Key, []) is { IsEmpty: false } own)
            {
                parts[member.Key] = CreatePart(member, own);
            }
            else if (member.HasUnreadableEdits)
            {
                parts[member.Key] = new(member.WaveIndex, member.Commits, [FieldEdit.Unreadable]);
            }
        }

        if (parts.Values.All(part => part.IsUnreadable))
        {
            return [.. open];
        }

        // A review cannot always tell whether a pull request edits an invalid manifest, and it must compute the same ID.
        var content = parts
            .Where(part => !part.Value.IsUnreadable)
            .SelectMany(part => part.Value.Edits.Select(edit => $"{part.Key} {edit.Field} {edit.Value}"));
        var added = new RolloutChange(ContentDigest.Compute(content.Prepend(previous)), parts.ToImmutable());
        return [.. open, added, .. InheritedTests.List(added, open, members)];
    }

    private static ImmutableArray<FieldEdit> ListUnrecorded(ImmutableArray<RolloutChange> changes, RolloutMember member) =>
        member.Edits.RemoveAll(edit => changes.Any(change => change.Parts.GetValueOrDefault(member.Key)?.Edits.Any(edit.IsSameAs) == true));

    /// <summary>Reverting a correction would make the manifest invalid again, so messages name the commit that preceded it.</summary>
    private static ImmutableArray<string> FindOriginalCommits(ImmutableArray<RolloutChange> changes, RolloutMember member) =>
        changes.FirstOrDefault(change => AwaitsCorrection(change, member.Key))?.Parts[member.Key].Commits ?? member.Commits;

    private static bool IsCorrected(ImmutableArray<RolloutChange> changes, RolloutMember member) =>
        !member.IsUnreadable && changes.Any(change => AwaitsCorrection(change, member.Key));

    private static bool AwaitsCorrection(RolloutChange change, ClusterKey cluster) =>
        change.Parts.GetValueOrDefault(cluster) is { IsUnreadable: true };

    /// <summary>An edit has passed from the start if it restores a value of the known good spec that the cluster runs.</summary>
    private static ChangePart CreatePart(RolloutMember member, IEnumerable<FieldEdit> edits) =>
        new(
            member.WaveIndex,
            member.Commits,
            [
                .. edits.Select(edit =>
                    member.RunsKnownGoodSpec && member.Running.Value?.Tests(edit) == true ? edit with { Result = EditResult.Passed } : edit
                ),
            ]
        );

    /// <summary>
    /// Adds clusters to an earlier change if they now receive an identical edit. Splitting a change into several commits therefore does not
    /// bypass a wave, and another cluster of a wave can take over the test.
    /// </summary>
    private static RolloutChange Join(RolloutChange change, List<RolloutMember> edited)
    {
        var known = change.Parts.Values.SelectMany(part => part.Edits).Select(edit => (edit.Field, edit.Value)).ToHashSet();
        var parts = change.Parts.ToBuilder();
        foreach (var member in edited)
        {
            var part = parts.GetValueOrDefault(member.Key);
            ImmutableArray<FieldEdit> own = part is null || part.Edits[0].Field == FieldEdit.Unreadable.Field ? [] : part.Edits;
            var added = member.Edits.Where(edit => known.Contains((edit.Field, edit.Value)) && !own.Any(edit.IsSameAs)).ToList();
            if (added.Count > 0)
            {
                var joined = CreatePart(member, added);
                parts[member.Key] = joined with
                {
                    Commits = part is { IsUnreadable: true } ? part.Commits : [.. joined.Commits.Union(own.IsEmpty ? [] : part!.Commits)],
                    Edits = [.. joined.Edits.UnionBy(own, edit => edit.Field)],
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
        var left = member.Edits.Where(edit => !member.IsRollback && !newestFields.Contains(edit.Field)).ToList();
        var unmatched = left.Where(edit => !changes.Any(change => Edits(change, edit.Field))).ToList();
        HashSet<FieldEdit> assigned = [];
        for (var index = changes.Count - 1; index >= 0; index--)
        {
            var change = changes[index];
            if (change.Parts.GetValueOrDefault(member.Key) is not { } part)
            {
                continue;
            }

            var own = left.FindAll(edit => part.IsUnreadable ? Edits(change, edit.Field) : part.Edits.Any(edit.IsSameAs));
            left.RemoveAll(own.Contains);
            assigned.UnionWith(own);
            if (part.IsUnreadable)
            {
                assigned.UnionWith(unmatched);
                part = part with { Edits = [.. own.Concat(unmatched).DefaultIfEmpty(FieldEdit.Withdrawn)] };
                changes[index] = change with { Parts = change.Parts.SetItem(member.Key, part) };
            }
        }

        return assigned;

        static bool Edits(RolloutChange change, string name) => change.Parts.Values.Any(part => part.Edits.Any(edit => edit.Field == name));
    }

    private static RolloutChange RecordResults(RolloutChange change, IReadOnlyDictionary<ClusterKey, RolloutMember> members)
    {
        var parts = change.Parts.ToBuilder();
        foreach (var (cluster, part) in change.Parts)
        {
            if (
                members.GetValueOrDefault(cluster) is { } member
                && (member.WaveIndex != part.Wave || part.Edits.Any(edit => IsNews(member, edit)))
            )
            {
                parts[cluster] = new(
                    member.WaveIndex,
                    part.Commits,
                    [.. part.Edits.Select(edit => edit with { Result = Judge(member, edit) })]
                );
            }
        }

        return change with
        {
            Parts = parts.ToImmutable(),
        };

        static bool IsNews(RolloutMember member, FieldEdit edit) => Judge(member, edit) != edit.Result;
    }

    /// <summary>A failure is attributed to the edits that the cluster is testing. After the soak time, it is attributed to all.</summary>
    private static EditResult Judge(RolloutMember member, FieldEdit edit) =>
        member.Stage switch
        {
            RolloutStage.Done when member.Wanted!.Tests(edit) => EditResult.Passed,
            RolloutStage.Failed
                when member.Wanted?.Has(edit) == true && (edit.Result != EditResult.Passed || member.Entry!.Kind == EntryKind.Done) =>
                EditResult.Failed,
            _ => edit.Result,
        };

    private static bool IsWanted(RolloutChange change, IReadOnlyDictionary<ClusterKey, RolloutMember> members) =>
        change.Parts.Any(part => IsWanted(part.Key, part.Value, members));

    private static bool IsWanted(ClusterKey cluster, ChangePart part, IReadOnlyDictionary<ClusterKey, RolloutMember> members) =>
        members.GetValueOrDefault(cluster) is { } member && (part.IsUnreadable || part.Edits.Any(member.MayWant));
}
