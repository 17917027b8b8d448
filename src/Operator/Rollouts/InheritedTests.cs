namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// A list or a selected resource is one field, so editing one item replaces the recorded edits of all other items. If a waiting cluster has
/// not received those edits, its new value inherits their open tests.
/// </summary>
internal static class InheritedTests
{
    /// <summary>Returns copies of the earlier changes that contain only the inherited tests and the edits that wait for them.</summary>
    public static IEnumerable<RolloutChange> List(
        RolloutChange newChange,
        IEnumerable<RolloutChange> earlierChanges,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members
    )
    {
        // Clusters with the same edits inherit the same tests, so the work is linear in the size of a fleet.
        var waitingGroups =
            from change in earlierChanges
            from member in newChange.Parts.Keys.Select(cluster => members[cluster])
            where !member.IsRollback && change.Parts.ContainsKey(member.Key)
            let edits = change.Parts[member.Key].Edits
            let droppedFields = string.Join(
                ',',
                edits.Where(edit => !member.MayContainEdit(edit) && !member.BuildsOn(edit)).Select(edit => edit.Field)
            )
            from edit in edits.Where(member.BuildsOn)
            group member.Key by (Change: change, member.Key.Domain, member.WaveIndex, edit.Field, Dropped: droppedFields);
        foreach (var waitingKeys in waitingGroups)
        {
            var (change, domain, ownWave, fieldName, droppedFields) = waitingKeys.Key;
            var openWaves = (
                from wave in change.Parts.Where(part => part.Value.Wave <= ownWave).GroupBy(part => part.Value.Wave)
                let tests = WaveEvidence.SelectTests(wave, domain, fieldName, [.. droppedFields.Split(',')])
                where CanHoldCluster(tests, wave.Key < ownWave)
                let edits = ListNewEdits(tests, wave.Key)
                where !edits.Exists(edit => edit.Member is { IsBehind: true, IsRollback: false })
                select (Index: wave.Key, Tests: tests, Values: edits.Select(edit => (edit.Edit.Field, edit.Edit.Value)).ToHashSet())
            ).ToList();

            // A wave tests a new value instead of the earlier edit. A wave that returns to an old value can test only that exact value.
            var partGroups =
                from cluster in waitingKeys
                let part = CreateInheritedPart(newChange.Parts[cluster], change.Parts[cluster], fieldName)
                let waves = openWaves.FindAll(wave => !part.Edits.All(edit => wave.Values.Contains((edit.Field, edit.Value))))
                where waves.Count > 0
                group (Cluster: cluster, Part: part, Waves: waves) by string.Join(',', waves.Select(wave => wave.Index));
            foreach (var partGroup in partGroups)
            {
                var tests = partGroup.First().Waves.SelectMany(wave => wave.Tests);
                var parts = partGroup.Select(entry => (entry.Cluster, entry.Part)).UnionBy(tests, part => part.Cluster);
                yield return change with
                {
                    Parts = parts.ToImmutableSortedDictionary(part => part.Cluster, part => part.Part),
                };
            }
        }

        List<(RolloutMember Member, FieldEdit Edit)> ListNewEdits(List<(ClusterKey Cluster, ChangePart Part)> tests, int wave)
        {
            var fields = tests.SelectMany(test => test.Part.Edits.Select(edit => (test.Cluster.Domain, edit.Field))).ToHashSet();
            return
            [
                .. from part in newChange.Parts
                where part.Value.Wave == wave
                from edit in part.Value.Edits
                where fields.Contains((part.Key.Domain, edit.Field))
                select (members[part.Key], edit),
            ];
        }
    }

    /// <summary>Undoing only the newest edit would bring back the earlier edit, so the part stands for both edits.</summary>
    private static ChangePart CreateInheritedPart(ChangePart newest, ChangePart earlier, string fieldName)
    {
        var oldValue = earlier.Edits.First(edit => edit.Field == fieldName).Replaces;
        var edits = newest
            .Edits.Where(edit => edit.Field == fieldName)
            .Select(edit => edit with { Replaces = oldValue })
            .ToImmutableArray();
        return new(newest.Wave, [.. newest.Commits.Union(earlier.Commits)], edits.IsEmpty ? newest.Edits : edits);
    }

    /// <summary>Returns whether a wave's tests can still hold a cluster. In the cluster's own wave, only a failure can.</summary>
    private static bool CanHoldCluster(List<(ClusterKey Cluster, ChangePart Part)> tests, bool isEarlierWave) =>
        tests.Any(test => test.Part.Edits.Any(edit => edit.Result == EditResult.Failed))
        || (isEarlierWave && !tests.Any(test => test.Part.HasPassed));
}
