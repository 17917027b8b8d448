using System.Text.RegularExpressions;

namespace GitOpsOperator.Preview.Impact;

/// <summary>
/// Finds new actions that can fail in a rule's annotations and labels. Prometheus checks only their syntax when it loads the rule, and
/// sends an error message instead of the text if an action fails for an alert.
/// </summary>
internal static partial class RuleTemplateCheck
{
    private const string Labels = @"(?:\$labels|\$externalLabels|\.Labels|\.ExternalLabels)";
    private const string Literal = @"""[^""\\]*""";
    private const string Text = $@"(?:{Labels}\.\w+|index {Labels} {Literal}|\$externalURL|\.ExternalURL|{Literal})";
    private const string Number = @"(?:\$value|\.Value)";
    private const string Operand = $"(?:{Text}|{Number}|{Labels})";
    private const string NumberFunction = "humanize(?:1024|Duration|Percentage|Timestamp)?";
    private const string TextFunction = "(?:toUpper|toLower|title|stripPort|stripDomain|urlquery|graphLink|tableLink)";
    private const string Formatter = $"(?:printf {Literal}|{TextFunction})";

    public static IEnumerable<AlertLoss> FindLosses(RulePair pair) =>
        from entry in pair.Rule!.Fields
        where ListActions(entry.Value).Except(pair.PreviousRule!.Fields.Values.SelectMany(ListActions)).Any(CanFail)
        select new AlertLoss(
            AlertLossKind.Undecided,
            "keeps its text",
            $"{entry.Key} has a new template that can fail. Try promtool test rules"
        );

    private static IEnumerable<string> ListActions(string template) =>
        ActionRegex()
            .Matches(template)
            .Select(action => action.Groups[1].Value.Replace("|", " | ", StringComparison.Ordinal))
            .Select(action => string.Join(' ', action.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));

    private static bool CanFail(string action) => !InfallibleActionRegex().IsMatch(action);

    [GeneratedRegex(@"\{\{-?(.*?)-?\}\}", RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex ActionRegex();

    /// <summary>Go compares the value, which is a float, only with another float.</summary>
    [GeneratedRegex(
        $@"\A(?:else|end|/\*.*\*/|{Operand}"
            + $@"|(?:else )?if (?:{Operand}|(?:eq|ne) {Text} {Text}|(?:eq|ne|[gl][te]) {Number} \d+\.\d+)"
            + $@"|(?:(?:{TextFunction} )?{Text}|{NumberFunction} {Number}|{Number} \| (?:{NumberFunction}|printf {Literal})"
            + $@"|printf {Literal}(?: {Operand})+)(?: \| {Formatter})*)\z",
        RegexOptions.NonBacktracking
    )]
    private static partial Regex InfallibleActionRegex();
}
