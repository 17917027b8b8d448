using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>One label matcher of a route. Only amtool evaluates the matcher.</summary>
/// <param name="Text">The matcher in Alertmanager's syntax.</param>
internal sealed partial record RouteMatcher(string Label, string Text)
{
    /// <summary>Lists the matchers of a route, including those in the deprecated fields <c>match</c> and <c>match_re</c>.</summary>
    public static IEnumerable<RouteMatcher> ReadAll(ConfigMapping route) =>
        [
            .. ReadDeprecatedMatchers(route["match"], "="),
            .. ReadDeprecatedMatchers(route["match_re"], "=~"),
            .. (route["matchers"] as ConfigSequence ?? []).OfType<ConfigScalar>().SelectMany(item => ParseMatcherList(item.Text)),
        ];

    private static IEnumerable<RouteMatcher> ReadDeprecatedMatchers(ConfigNode? valuesByLabel, string operation)
    {
        foreach (var (label, valueNode) in valuesByLabel as ConfigMapping ?? [])
        {
            var labelValue = (valueNode as ConfigScalar)?.Text ?? "";
            yield return new(label, ConfigRendering.FormatMatcher(label, operation, labelValue));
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
        foreach (var matcherText in matcherTexts.Where(text => text.Length > 0))
        {
            var labelName = LabelNameRegex().Match(matcherText).Value.Trim('"');
            yield return new(labelName, matcherText);
        }
    }

    [GeneratedRegex("""(?:"(?:[^"\\]|\\.)*"|\\.|[^,])+""", RegexOptions.NonBacktracking | RegexOptions.Singleline)]
    private static partial Regex UpToCommaRegex();

    [GeneratedRegex("""\A(?:"(?:[^"\\]|\\.)*"|[^\s=!]*)""", RegexOptions.NonBacktracking)]
    private static partial Regex LabelNameRegex();
}
