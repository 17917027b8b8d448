using System.Collections.Immutable;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>
/// Determines which monitors, rules and AlertmanagerConfigs the operator skips as a result of a change. The entries use the format of
/// <see cref="Reporting.ClusterReport.LeftOut"/>.
/// </summary>
public static class LeftOutParts
{
    /// <summary>
    /// Returns the resources that the operator would skip because of a change. The result also includes skipped resources that the change
    /// edits but does not fix.
    /// </summary>
    /// <param name="before">The resources that are skipped without the change.</param>
    public static ImmutableArray<string> Introduced(
        ImmutableArray<FieldChange> changes,
        IEnumerable<string> before,
        ImmutableArray<string> after
    )
    {
        var known = before.Select(WithoutPlace).ToHashSet();
        return [.. after.Where(fault => !known.Contains(WithoutPlace(fault))).Union(Changed(changes, after))];
    }

    /// <summary>Returns the skipped resources that the change edits.</summary>
    public static ImmutableArray<string> Changed(ImmutableArray<FieldChange> changes, ImmutableArray<string> leftOut)
    {
        var parts = changes.Where(field => field.Becomes is not null).Select(field => field.Part).OfType<string>().ToHashSet();
        return
        [
            .. leftOut.Where(fault =>
                parts.Any(part =>
                    fault.Contains($"{part} is left out: ", StringComparison.Ordinal)
                    || fault.Contains($"{part} stays as it was last at work: ", StringComparison.Ordinal)
                )
            ),
        ];
    }

    /// <summary>
    /// Removes the file location from the message about a skipped resource, because unrelated edits earlier in the file change the line
    /// number.
    /// </summary>
    private static string WithoutPlace(string fault) => fault[(fault.IndexOf(": ", StringComparison.Ordinal) + 1)..];
}
