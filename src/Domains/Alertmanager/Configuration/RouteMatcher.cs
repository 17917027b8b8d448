namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>One label matcher of a route or an inhibition rule. The syntax follows pkg/labels/parse.go in Alertmanager.</summary>
/// <param name="Text">The matcher in Alertmanager's syntax.</param>
internal sealed partial record RouteMatcher(string Text)
{
    public LabelMatcher Condition { get; } = Parse(Text);

    public string Label => Condition.Label;

    /// <summary>Lists the matchers of a route, including those in the deprecated fields <c>match</c> and <c>match_re</c>.</summary>
    /// <param name="prefix">The start of the fields' names in an inhibition rule.</param>
    public static IEnumerable<RouteMatcher> ReadAll(ConfigMapping route, string prefix = "") =>
        [
            .. ReadDeprecatedMatchers(route[$"{prefix}match"], "="),
            .. ReadDeprecatedMatchers(route[$"{prefix}match_re"], "=~"),
            .. RouteTargets.ListTexts(route, $"{prefix}matchers").SelectMany(ParseMatcherList),
        ];

    /// <summary>A backslash before any other character is kept, so that a pattern such as <c>\d+</c> needs no second one.</summary>
    private static LabelMatcher Parse(string text)
    {
        static string Unquote(string token) =>
            EscapeRegex()
                .Replace(token is ['"', .. var quoted, '"'] ? quoted : token, escape => escape.Value == @"\n" ? "\n" : escape.Value[1..]);

        var parts = MatcherRegex().Match(text).Groups;
        return new(Unquote(parts["label"].Value), parts["operation"].Value, parts[0].Success ? Unquote(parts["value"].Value) : null);
    }

    private static IEnumerable<RouteMatcher> ReadDeprecatedMatchers(ConfigNode? valuesByLabel, string operation)
    {
        foreach (var (label, valueNode) in valuesByLabel as ConfigMapping ?? [])
        {
            var labelValue = (valueNode as ConfigScalar)?.Text ?? "";
            yield return new(ConfigRendering.FormatMatcher(label, operation, labelValue));
        }
    }

    /// <summary>One list item can hold several matchers, as in <c>{team="a", severity="critical"}</c>.</summary>
    private static IEnumerable<RouteMatcher> ParseMatcherList(string matcherList)
    {
        var withoutBraces = matcherList.Trim();
        if (withoutBraces.StartsWith('{'))
        {
            withoutBraces = withoutBraces[1..];
        }

        if (withoutBraces.EndsWith('}'))
        {
            withoutBraces = withoutBraces[..^1];
        }

        var matcherTexts = UpToCommaRegex().Matches(withoutBraces).Select(match => match.Value.Trim());
        return matcherTexts.Where(text => text.Length > 0).Select(text => new RouteMatcher(text));
    }

    [GeneratedRegex("""(?:"(?:[^"\\]|\\.)*"|\\.|[^,])+""", RegexOptions.NonBacktracking | RegexOptions.Singleline)]
    private static partial Regex UpToCommaRegex();

    [GeneratedRegex("""\A(?<label>"(?:[^"\\]|\\.)*"|[^\s=!]+)\s*(?<operation>=~|!~|!=|=)\s*(?<value>.*)\z""", RegexOptions.Singleline)]
    private static partial Regex MatcherRegex();

    [GeneratedRegex("""\\["\\n]""")]
    private static partial Regex EscapeRegex();
}
