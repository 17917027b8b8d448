namespace GitOpsOperator.Operator.Repositories;

/// <summary>Compares the manifests that two render modes produce from one revision.</summary>
internal static class ReadingDifference
{
    private const int MaxNames = 3;

    /// <param name="earlier">The result of the earlier mode, or null if that failed.</param>
    /// <param name="rendered">The result of rendering, or null if that failed.</param>
    /// <returns>A clause that describes the difference, or null if both modes produce the same manifests.</returns>
    public static string? Describe(DesiredState? earlier, DesiredState? rendered)
    {
        if (rendered is null)
        {
            return earlier is null ? null : "the folder cannot be rendered";
        }

        var before = IndexManifests(earlier);
        var after = IndexManifests(rendered);
        var commonKeys = before.Keys.Intersect(after.Keys);
        var newErrors = FindUnreadableFiles(rendered).Except(FindUnreadableFiles(earlier));
        string?[] effects =
        [
            DescribeEffect("add", after.Keys.Except(before.Keys).Order()),
            DescribeEffect("no longer manage", before.Keys.Except(after.Keys).Order()),
            DescribeEffect("change", commonKeys.Where(key => !IsSame(before[key], after[key])).Order()),
            DescribeEffect("reject", newErrors),
        ];
        return effects.OfType<string>().ToList() is { Count: > 0 } clauses ? $"the operator would {string.Join("; ", clauses)}" : null;
    }

    /// <summary>
    /// Returns the manifest of every cluster and selected resource in the state. The value is null if the manifest has an error.
    /// </summary>
    private static Dictionary<ClusterKey, ClusterManifest?> IndexManifests(DesiredState? state)
    {
        var manifests = (state?.Manifests ?? []).Concat(state?.Resources ?? []);
        var byKey = manifests.ToDictionary(item => item.Key, ClusterManifest? (item) => item);
        foreach (var subject in FindErrors(state).Select(error => error.Subject).OfType<ClusterKey>())
        {
            byKey.TryAdd(subject, null);
        }

        return byKey;
    }

    private static bool IsSame(ClusterManifest? before, ClusterManifest? after) =>
        before is null || after is null ? before == after : before.Fields.SequenceEqual(after.Fields);

    private static IEnumerable<Finding> FindErrors(DesiredState? state) =>
        (state?.Findings ?? []).Where(finding => finding.Severity == FindingSeverity.Error);

    private static IEnumerable<string> FindUnreadableFiles(DesiredState? state) =>
        FindErrors(state).Where(error => error.Subject is null).Select(error => error.Location.Path);

    private static string? DescribeEffect<T>(string verb, IEnumerable<T> items)
    {
        var names = items.ToList();
        var suffix = names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "";
        return names.Count == 0 ? null : $"{verb} {string.Join(", ", names.Take(MaxNames))}{suffix}";
    }
}
