namespace GitOpsOperator.Preview;

/// <summary>A field that differs between two versions of a rule. A value is null if that version does not set the field.</summary>
public sealed record RuleFieldChange(string Field, string? Before, string? After)
{
    private const int MaxWholeLength = 80;
    private const int MaxTextLength = 200;
    private const string NotSet = "(not set)";

    internal static IEnumerable<RuleFieldChange> Compare(AlertRule before, AlertRule after)
    {
        var changes = before
            .Fields.Keys.Union(after.Fields.Keys)
            .Order(StringComparer.Ordinal)
            .Select(name => new RuleFieldChange(name, before.Fields.GetValueOrDefault(name), after.Fields.GetValueOrDefault(name)))
            .Prepend(new("alert", before.Name, after.Name))
            .Where(change => change.Before != change.After);
        return before.NormalizedExpression == after.NormalizedExpression
            ? changes
            : changes.Prepend(new("expr", before.Expression, after.Expression));
    }

    public static bool AreOnlyAnnotations(ImmutableArray<RuleFieldChange> changes) =>
        !changes.IsEmpty && changes.All(change => change.Field.StartsWith("annotations.", StringComparison.Ordinal));

    /// <summary>Puts each value on one line. A long value is reduced to its differences, and an expression keeps all of them.</summary>
    internal AbbreviatedChange Abbreviate()
    {
        var lineBefore = ToSingleLine(Before);
        var lineAfter = ToSingleLine(After);
        if (Math.Max(lineBefore.Length, lineAfter.Length) <= MaxWholeLength)
        {
            return new(Field, lineBefore, lineAfter);
        }

        var diff = new WordDiff(lineBefore, lineAfter);
        return Field == "expr"
            ? new(Field, diff.AbbreviateBefore(), diff.AbbreviateAfter())
            : new(Field, Shorten(diff.AbbreviateBefore()), Shorten(diff.AbbreviateAfter()));
    }

    /// <summary>Returns null unless the change only adds, removes or replaces label matchers of an expression.</summary>
    internal AbbreviatedChange? FindMatcherChange() =>
        Field == "expr" && new WordDiff(ToSingleLine(Before), ToSingleLine(After)).FindMatcherChange() is var (removed, added)
            ? new("matchers in expr", removed is "" ? NotSet : removed, added is "" ? NotSet : added)
            : null;

    internal static string ToSingleLine(string? value) =>
        value switch
        {
            null => NotSet,
            "" => "(empty)",
            _ => string.Join(' ', value.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)),
        };

    internal static string Shorten(string line) => line.Length <= MaxTextLength ? line : $"{line[..MaxTextLength]}…";

    internal sealed record AbbreviatedChange(string Field, string Before, string After);
}
