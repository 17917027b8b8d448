namespace GitOpsOperator.Operator.Repositories;

/// <summary>Compares the manifests that two render modes produce from one revision.</summary>
internal static class ReadingDifference
{
    private const int MaxNames = 3;

    /// <param name="earlierState">The result of the earlier mode, or null if that failed.</param>
    /// <param name="renderedState">The result of rendering, or null if that failed.</param>
    /// <returns>A clause that describes the difference, or null if both modes produce the same manifests.</returns>
    public static string? Describe(DesiredState? earlierState, DesiredState? renderedState)
    {
        if (renderedState is null)
        {
            return earlierState is null ? null : "the folder cannot be rendered";
        }

        var earlierManifests = IndexManifests(earlierState);
        var renderedManifests = IndexManifests(renderedState);
        var commonKeys = earlierManifests.Keys.Intersect(renderedManifests.Keys);
        var newErrors = FindUnreadableFiles(renderedState).Except(FindUnreadableFiles(earlierState));
        string?[] effects =
        [
            DescribeEffect("add", renderedManifests.Keys.Except(earlierManifests.Keys).Order()),
            DescribeEffect("no longer manage", earlierManifests.Keys.Except(renderedManifests.Keys).Order()),
            DescribeEffect("change", commonKeys.Where(key => !HaveSameFields(earlierManifests[key], renderedManifests[key])).Order()),
            DescribeEffect("reject", newErrors),
        ];
        var clauses = effects.OfType<string>().ToList();
        return clauses.Count > 0 ? $"the operator would {string.Join("; ", clauses)}" : null;
    }

    /// <summary>
    /// Returns the manifest of every cluster and selected resource in the state. The value is null if the manifest has an error.
    /// </summary>
    private static Dictionary<ClusterKey, ClusterManifest?> IndexManifests(DesiredState? state)
    {
        var manifests = (state?.Manifests ?? []).Concat(state?.Resources ?? []);
        var manifestsByKey = manifests.ToDictionary(manifest => manifest.Key, ClusterManifest? (manifest) => manifest);
        foreach (var subject in FindErrors(state).Select(error => error.Subject).OfType<ClusterKey>())
        {
            manifestsByKey.TryAdd(subject, null);
        }

        return manifestsByKey;
    }

    private static bool HaveSameFields(ClusterManifest? earlierManifest, ClusterManifest? renderedManifest)
    {
        if (earlierManifest is null || renderedManifest is null)
        {
            return earlierManifest is null && renderedManifest is null;
        }

        return earlierManifest.Fields.SequenceEqual(renderedManifest.Fields);
    }

    private static IEnumerable<Finding> FindErrors(DesiredState? state) =>
        (state?.Findings ?? []).Where(finding => finding.Severity == FindingSeverity.Error);

    private static IEnumerable<string> FindUnreadableFiles(DesiredState? state) =>
        FindErrors(state).Where(error => error.Subject is null).Select(error => error.Location.Path);

    private static string? DescribeEffect<T>(string verb, IEnumerable<T> items)
    {
        var affectedItems = items.ToList();
        var suffix = affectedItems.Count > MaxNames ? $" and {affectedItems.Count - MaxNames} more" : "";
        return affectedItems.Count == 0 ? null : $"{verb} {string.Join(", ", affectedItems.Take(MaxNames))}{suffix}";
    }
}
