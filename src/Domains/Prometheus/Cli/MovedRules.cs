using System.IO.Enumeration;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Cli;

/// <summary>Reports a rule that has moved to a place where another server may load it, or none.</summary>
internal sealed class MovedRules(CheckoutComparison checkout)
{
    private readonly List<string> _patterns = [.. ListPatterns(checkout.After)];

    public void Report(RuleChange change)
    {
        var moves =
            from removed in ListOnlyIn(change.Before, change.After)
            join added in ListOnlyIn(change.After, change.Before) on GetName(removed) equals GetName(added)
            where MayChangeServer(removed, added)
            select (From: GetPath(removed), To: GetPath(added));
        foreach (var move in moves)
        {
            checkout.AddNotPreviewed(move.To, $"rules have moved here from {move.From}. Check that the same server loads them");
        }
    }

    private bool MayChangeServer(AlertRule removed, AlertRule added)
    {
        if (FindManifest(checkout.Before, removed) is { } before && FindManifest(checkout.After, added) is { } after)
        {
            return !ManifestChanges.HaveSameSelection(before, after);
        }

        // The folders in a pattern are those of the server, so they cannot be compared with the repository's.
        return Path.GetDirectoryName(GetPath(removed)) != Path.GetDirectoryName(GetPath(added))
            || Path.GetExtension(GetPath(removed)) != Path.GetExtension(GetPath(added))
            || _patterns.Exists(pattern => Matches(pattern, removed) != Matches(pattern, added));
    }

    private static bool Matches(string pattern, AlertRule rule) =>
        FileSystemName.MatchesSimpleExpression(pattern, Path.GetFileName(GetPath(rule)));

    private static ClusterManifest? FindManifest(CheckoutVersion version, AlertRule rule) =>
        version.Manifests.Resources.FirstOrDefault(manifest => manifest.Key == rule.Resource);

    private static IEnumerable<AlertRule> ListOnlyIn(AlertRuleSet rules, AlertRuleSet other) =>
        ListAll(rules).ExceptBy(ListAll(other).Select(Identify), Identify);

    private static IEnumerable<AlertRule> ListAll(AlertRuleSet rules) =>
        rules.Rules.Concat(rules.Recordings.Select(recording => recording.Rule));

    private static string Identify(AlertRule rule) => $"{rule.Resource?.Name ?? GetPath(rule)} {GetName(rule)}";

    /// <summary>A recording rule has no alert name.</summary>
    private static string GetName(AlertRule rule) => rule.Name.Length > 0 ? rule.Name : rule.Definition;

    private static string GetPath(AlertRule rule) => rule.Location?.Path ?? "";

    private static IEnumerable<string> ListPatterns(CheckoutVersion version) =>
        from file in AlertingText.ListYamlFiles(version)
        where file.Text.Contains("rule_files", StringComparison.Ordinal)
        from root in file.Roots
        where root.FindField("tests") is null
        from node in CheckoutFile.ListNodes(root)
        from pattern in ((node.FindField("rule_files") as YamlSequence)?.Items ?? []).OfType<YamlScalar>()
        select Path.GetFileName(pattern.Text);
}
