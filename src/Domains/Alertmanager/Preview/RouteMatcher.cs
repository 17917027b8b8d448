using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>One label matcher of a route. Only amtool evaluates the matcher.</summary>
/// <param name="Text">The matcher in Alertmanager's syntax.</param>
internal sealed partial record RouteMatcher(string Label, string Text)
{
    /// <summary>Lists the matchers of a route, including those in the deprecated fields <c>match</c> and <c>match_re</c>.</summary>
    public static IEnumerable<RouteMatcher> ReadAll(ConfigMapping route) =>
        [
            .. ReadDeprecated(route["match"], "="),
            .. ReadDeprecated(route["match_re"], "=~"),
            .. (route["matchers"] as ConfigSequence ?? []).OfType<ConfigScalar>().SelectMany(item => Split(item.Text)),
        ];

    private static IEnumerable<RouteMatcher> ReadDeprecated(ConfigNode? matchers, string operation) =>
        from matcher in matchers as ConfigMapping ?? []
        select new RouteMatcher(
            matcher.Key,
            ConfigRendering.FormatMatcher(matcher.Key, operation, (matcher.Value as ConfigScalar)?.Text ?? "")
        );

    /// <summary>One list item can hold several matchers, as in <c>{team="a", severity="critical"}</c>.</summary>
    private static IEnumerable<RouteMatcher> Split(string item)
    {
        var list = item.Trim();
        list = list.StartsWith('{') ? list[1..] : list;
        list = list.EndsWith('}') ? list[..^1] : list;
        return from match in UpToCommaRegex().Matches(list)
            let text = match.Value.Trim()
            where text.Length > 0
            select new RouteMatcher(LabelNameRegex().Match(text).Value.Trim('"'), text);
    }

    [GeneratedRegex("""(?:"(?:[^"\\]|\\.)*"|\\.|[^,])+""", RegexOptions.NonBacktracking | RegexOptions.Singleline)]
    private static partial Regex UpToCommaRegex();

    [GeneratedRegex("""\A(?:"(?:[^"\\]|\\.)*"|[^\s=!]*)""", RegexOptions.NonBacktracking)]
    private static partial Regex LabelNameRegex();
}
