using System.IO.Enumeration;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Reconcile.Preview;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Cli;

/// <summary>Reports a rule file whose new path may change whether <c>rule_files</c> matches it.</summary>
internal static class MovedRuleFiles
{
    public static void Report(CheckoutComparison checkout)
    {
        var patterns = ListPatterns(checkout.After).ToList();
        var moves =
            from removed in ListOnlyIn(checkout.Before, checkout.After)
            join added in ListOnlyIn(checkout.After, checkout.Before) on removed.Text equals added.Text
            where patterns.Exists(pattern => MayMatchOnlyOne(pattern, removed, added))
            select (From: removed.Path, To: added.Path);
        foreach (var move in moves)
        {
            checkout.AddNotPreviewed(move.To, $"the file has moved from {move.From}. Check that rule_files matches it as intended");
        }
    }

    /// <summary>The folders in a pattern are those of the server, so they cannot be compared with the repository's.</summary>
    private static bool MayMatchOnlyOne(string pattern, CheckoutFile first, CheckoutFile second) =>
        Path.GetDirectoryName(first.Path) != Path.GetDirectoryName(second.Path)
        || FileSystemName.MatchesSimpleExpression(pattern, first.Name) != FileSystemName.MatchesSimpleExpression(pattern, second.Name);

    private static IEnumerable<CheckoutFile> ListOnlyIn(CheckoutVersion version, CheckoutVersion other) =>
        AlertingText.ListYamlFiles(version).Where(file => !other.Files.ContainsKey(file.Path) && RuleFileFinder.IsRuleFile(file));

    private static IEnumerable<string> ListPatterns(CheckoutVersion version) =>
        from file in AlertingText.ListYamlFiles(version)
        where file.Text.Contains("rule_files", StringComparison.Ordinal)
        from root in file.Roots
        where root.FindField("tests") is null
        from pattern in ((root.FindField("rule_files") as YamlSequence)?.Items ?? []).OfType<YamlScalar>()
        select Path.GetFileName(pattern.Text);
}
