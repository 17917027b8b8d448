namespace GitOpsOperator.Preview;

/// <summary>A field that differs between two versions of a rule. A value is null if that version does not set the field.</summary>
public sealed record RuleFieldChange(string Field, string? Before, string? After)
{
    private const int MaxLength = 80;
    private const int ContextLength = 30;

    internal static IEnumerable<RuleFieldChange> Compare(AlertRule before, AlertRule after)
    {
        var changes = before
            .Fields.Keys.Union(after.Fields.Keys)
            .Order(StringComparer.Ordinal)
            .Select(name => new RuleFieldChange(name, before.Fields.GetValueOrDefault(name), after.Fields.GetValueOrDefault(name)))
            .Where(change => change.Before != change.After);
        return before.NormalizedExpression == after.NormalizedExpression
            ? changes
            : changes.Prepend(new("expr", before.Expression, after.Expression));
    }

    /// <summary>Puts each value on one line. Long values are cut to the part around their first difference.</summary>
    internal (string Field, string Before, string After) Abbreviate()
    {
        var before = ToLine(Before);
        var after = ToLine(After);
        var isShort = Math.Max(before.Length, after.Length) <= MaxLength;
        var start = isShort ? 0 : Math.Max(0, before.AsSpan().CommonPrefixLength(after) - ContextLength);
        return (Field, Cut(before, start), Cut(after, start));
    }

    private static string ToLine(string? value) =>
        value switch
        {
            null => "(not set)",
            "" => "(empty)",
            _ => string.Join(' ', value.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)),
        };

    private static string Cut(string value, int start)
    {
        var rest = start == 0 ? value : $"…{value[start..]}";
        return rest.Length <= MaxLength ? rest : $"{rest[..MaxLength]}…";
    }
}
