namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>A route's matcher as the validators compare it, from an AlertmanagerConfig or from Alertmanager's native format.</summary>
/// <param name="Operator">The operator, such as <c>=~</c>. Empty if the matcher was not parsed, and <c>Value</c> is its text.</param>
internal sealed partial record ParsedMatcher(string Label, string Operator, string Value)
{
    /// <summary>True if the matcher requires one value that is known. The value of a variable is unknown.</summary>
    public bool RequiresValue => Operator == "=" && !Value.Contains('$', StringComparison.Ordinal);

    public static HashSet<ParsedMatcher> ReadAll(YamlMapping route) =>
        [
            .. ((route["matchers"] as YamlSequence)?.Items ?? []).Select(Read),
            .. ReadMap(route["match"], "="),
            .. ReadMap(route["match_re"], "=~"),
        ];

    public static ParsedMatcher Read(YamlNode matcher)
    {
        if (matcher is YamlMapping fields)
        {
            var isRegex = GetText(fields["regex"]).Equals("true", StringComparison.OrdinalIgnoreCase);
            var defaultOperator = isRegex ? "=~" : "=";
            var matchType = GetText(fields["matchType"]);
            var matchOperator = matchType.Length > 0 ? matchType : defaultOperator;
            return new(GetText(fields["name"]), matchOperator, GetText(fields["value"]));
        }

        var matcherText = GetText(matcher);
        var match = SimpleMatcherRegex().Match(matcherText);
        if (!match.Success)
        {
            return new(Label: "", Operator: "", Value: matcherText);
        }

        return new(match.Groups["label"].Value, match.Groups["operator"].Value, match.Groups["value"].Value);
    }

    private static IEnumerable<ParsedMatcher> ReadMap(YamlNode? map, string @operator) =>
        ((map as YamlMapping)?.Entries ?? []).Select(entry => new ParsedMatcher(entry.Key.Text, @operator, GetText(entry.Value)));

    private static string GetText(YamlNode? node) => node is YamlScalar { Type: not ScalarType.Null } scalar ? scalar.Text : "";

    /// <summary>Matches a single native matcher without escape sequences.</summary>
    [GeneratedRegex(
        """\A\s*(?<label>\w+)\s*(?<operator>=~|!~|!=|=)\s*(?:"(?<value>[^"\\]*)"|(?<value>[\w.|*+-]+))\s*\z""",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex SimpleMatcherRegex();
}
