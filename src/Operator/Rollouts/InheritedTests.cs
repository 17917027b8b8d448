using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// A list or a selected resource is one field, so editing one item replaces the recorded edits of all other items. If a waiting cluster has
/// not received those edits, the new change inherits their open tests.
/// </summary>
internal static class InheritedTests
{
    public static RolloutChange AddTo(
        RolloutChange added,
        IEnumerable<RolloutChange> earlier,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members
    )
    {
        // Clusters with the same edits inherit the same tests, so the work is linear in the size of a fleet.
        var groups =
            from change in earlier
            from member in added.Parts.Keys.Select(cluster => members[cluster])
            where !member.IsRollback && change.Parts.ContainsKey(member.Key)
            let edits = change.Parts[member.Key].Edits
            let dropped = string.Join(',', edits.Where(edit => !member.MayWant(edit) && !member.BuildsOn(edit)).Select(edit => edit.Field))
            from edit in edits.Where(member.BuildsOn)
            group member.Key by (Change: change, member.Key.Domain, member.WaveIndex, edit.Field, Dropped: dropped);
        var parts = added.Parts.ToBuilder();
        foreach (var waiting in groups)
        {
            var (change, domain, ownWave, name, dropped) = waiting.Key;
            var inherited = change
                .Parts.Where(part => part.Value.Wave <= ownWave)
                .GroupBy(part => part.Value.Wave)
                .Select(wave => (Index: wave.Key, Tests: WaveEvidence.SelectTests(wave, domain, name, [.. dropped.Split(',')])))
                .Where(wave => IsOpen(wave.Tests, wave.Index < ownWave) && !IsReplaced(wave.Tests, wave.Index))
                .SelectMany(wave => wave.Tests)
                .ToList();
            foreach (var (cluster, test) in inherited)
            {
                parts[cluster] = parts.TryGetValue(cluster, out var own)
                    ? own with
                    {
                        Edits = [.. own.Edits.UnionBy(test.Edits, edit => (edit.Field, edit.Value))],
                    }
                    : test;
            }

            // Reverting only the newest commit would bring back the earlier edit, so messages name both commits.
            foreach (var cluster in waiting.Where(_ => inherited.Count > 0))
            {
                parts[cluster] = parts[cluster] with { Commits = [.. parts[cluster].Commits.Union(change.Parts[cluster].Commits)] };
            }
        }

        return added with
        {
            Parts = parts.ToImmutable(),
        };

        // A wave that receives a new value for the tested field tests that value instead. A rollback tests nothing.
        bool IsReplaced(List<(ClusterKey Cluster, ChangePart Part)> tests, int wave)
        {
            var fields = tests.SelectMany(test => test.Part.Edits.Select(edit => (test.Cluster.Domain, edit.Field))).ToHashSet();
            return added.Parts.Any(part =>
                part.Value.Wave == wave
                && !members[part.Key].IsRollback
                && part.Value.Edits.Any(edit => fields.Contains((part.Key.Domain, edit.Field)))
            );
        }
    }

    /// <summary>Returns whether a wave's tests can still hold a cluster. In the cluster's own wave, only a failure can.</summary>
    private static bool IsOpen(List<(ClusterKey Cluster, ChangePart Part)> tests, bool isEarlierWave) =>
        tests.Any(test => test.Part.Edits.Any(edit => edit.Result == EditResult.Failed))
        || (isEarlierWave && !tests.Any(test => test.Part.HasPassed));
}
