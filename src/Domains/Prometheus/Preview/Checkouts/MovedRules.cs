using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Reports a rule that has moved to a place where another server may load it, or none.</summary>
internal sealed class MovedRules(RenderedChange checkout)
{
    public IEnumerable<CheckoutReport> Report(RuleChange change) =>
        from removed in ListRulesOnlyIn(change.Before, change.After)
        join added in ListRulesOnlyIn(change.After, change.Before) on GetName(removed) equals GetName(added)
        where MayChangeServer(removed, added)
        select CheckoutReport.Skip(GetPath(added), $"rules have moved here from {GetPath(removed)}. Check that the same server loads them");

    private bool MayChangeServer(AlertRule removedRule, AlertRule addedRule)
    {
        if (removedRule.Location == addedRule.Location && checkout.IsRendered(addedRule.Location))
        {
            return false;
        }

        if (FindManifest(checkout.Before, removedRule) is { } oldManifest && FindManifest(checkout.After, addedRule) is { } newManifest)
        {
            return !RenderedObject.HaveSameNamespaceAndLabels(oldManifest, newManifest);
        }

        // Within a folder, RuleFileMatching decides whether the new name is loaded.
        return Path.GetDirectoryName(GetPath(removedRule)) != Path.GetDirectoryName(GetPath(addedRule))
            || Path.GetExtension(GetPath(removedRule)) != Path.GetExtension(GetPath(addedRule));
    }

    private static ClusterManifest? FindManifest(CheckoutVersion version, AlertRule rule) =>
        version.Manifests.Resources.FirstOrDefault(manifest => manifest.Key == rule.Resource);

    private static IEnumerable<AlertRule> ListRulesOnlyIn(AlertRuleSet rules, AlertRuleSet otherRules) =>
        ListAlertingAndRecordingRules(rules).ExceptBy(ListAlertingAndRecordingRules(otherRules).Select(GetRuleIdentity), GetRuleIdentity);

    private static IEnumerable<AlertRule> ListAlertingAndRecordingRules(AlertRuleSet rules) =>
        rules.Rules.Concat(rules.Recordings.Select(recording => recording.Rule));

    private static string GetRuleIdentity(AlertRule rule) => $"{rule.Resource?.Name ?? GetPath(rule)} {GetName(rule)}";

    /// <summary>A recording rule has no alert name.</summary>
    private static string GetName(AlertRule rule) => rule.Name.Length > 0 ? rule.Name : rule.Definition;

    private static string GetPath(AlertRule rule) => rule.Location?.Path ?? "";
}
