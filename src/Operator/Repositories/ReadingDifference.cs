using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Compares the manifests that two render modes produce from one revision.</summary>
internal static class ReadingDifference
{
    private const int MaxNames = 3;

    /// <param name="earlier">The result of the earlier mode, or null if that failed.</param>
    /// <param name="rendered">The result of rendering, or null if that failed.</param>
    /// <returns>
    /// A clause that describes the difference, or null if both modes produce the same manifests.
    /// </returns>
    public static string? Describe(DesiredState? earlier, DesiredState? rendered)
    {
        if (rendered is null)
        {
            return earlier is null ? null : "the folder cannot be rendered";
        }

        var (before, after) = (Index(earlier), Index(rendered));
        var common = before.Keys.Intersect(after.Keys);
        var newErrors = FindUnreadableFiles(rendered).Except(FindUnreadableFiles(earlier));
        string?[] effects =
        [
            List("add", after.Keys.Except(before.Keys).Order()),
            List("no longer manage", before.Keys.Except(after.Keys).Order()),
            List("change", common.Where(key => !IsSame(before[key], after[key])).Order()),
            List("reject", newErrors),
        ];
        return effects.OfType<string>().ToList() is { Count: > 0 } listed ? $"the operator would {string.Join("; ", listed)}" : null;
    }

    /// <summary>
    /// Returns the manifest of every cluster and selected resource in the state. The value is null if the manifest has an error.
    /// </summary>
    private static Dictionary<ClusterKey, ClusterDocument?> Index(DesiredState? state)
    {
        var defined = (state?.Documents ?? []).Concat(state?.Parts ?? []).ToDictionary(one => one.Key, ClusterDocument? (one) => one);
        foreach (var subject in FindErrors(state).Select(error => error.Subject).OfType<ClusterKey>())
        {
            defined.TryAdd(subject, null);
        }

        return defined;
    }

    private static bool IsSame(ClusterDocument? before, ClusterDocument? after) =>
        before is null || after is null ? before == after : before.Fields.SequenceEqual(after.Fields);

    private static IEnumerable<Finding> FindErrors(DesiredState? state) =>
        (state?.Findings ?? []).Where(finding => finding.Severity == FindingSeverity.Error);

    private static IEnumerable<string> FindUnreadableFiles(DesiredState? state) =>
        FindErrors(state).Where(error => error.Subject is null).Select(error => error.Location.Path);

    private static string? List<T>(string verb, IEnumerable<T> items)
    {
        var all = items.ToList();
        var rest = all.Count > MaxNames ? $" and {all.Count - MaxNames} more" : "";
        return all.Count == 0 ? null : $"{verb} {string.Join(", ", all.Take(MaxNames))}{rest}";
    }
}
