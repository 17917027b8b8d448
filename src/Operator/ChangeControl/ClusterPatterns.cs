using System.IO.Enumeration;

namespace GitOpsOperator.Operator.ChangeControl;

/// <summary>
/// Matches cluster keys against patterns from the configuration. The wildcard <c>*</c> matches any number of characters. A pattern may
/// include or omit the namespace <c>default</c>.
/// </summary>
internal static class ClusterPatterns
{
    public static bool Match(ImmutableArray<string> patterns, ClusterKey cluster) => patterns.Any(pattern => Match(pattern, cluster));

    public static bool Match(string pattern, ClusterKey cluster) =>
        MatchesName(pattern, cluster.ToString()) || MatchesName(pattern, $"{cluster.Domain}/{cluster.Namespace}/{cluster.Name}");

    private static bool MatchesName(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);
}
