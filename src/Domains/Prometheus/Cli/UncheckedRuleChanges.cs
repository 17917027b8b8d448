using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Preview;

namespace GitOpsOperator.Domains.Prometheus.Cli;

/// <summary>Finds the changes in a checkout that may affect alerts, but that <c>preview</c> cannot replay.</summary>
internal static class UncheckedRuleChanges
{
    private static readonly string[] IgnoredSettings =
    [
        "alert_relabel_configs",
        "alertRelabelings",
        "external_labels",
        "externalLabels",
        "rule_files",
        "ruleSelector",
        "source_tenants",
        "evaluation_delay",
    ];

    public static IEnumerable<string> List(CheckoutComparison checkout)
    {
        foreach (var (path, text, version) in checkout.ChangedTexts)
        {
            if (HasUnreadRules(path, text, version))
            {
                yield return $"the changed file {path} was not previewed, because it is neither a rule file nor a deployed PrometheusRule";
            }

            if (Array.Find(IgnoredSettings, name => text.Contains($"{name}:", StringComparison.Ordinal)) is { } setting)
            {
                yield return $"the preview ignores settings such as {setting} in the changed file {path}";
            }
        }

        var relabeled =
            from before in ListManifests(checkout.Before)
            join after in ListManifests(checkout.After) on before.Key equals after.Key
            where before.Labels.Except(after.Labels).Any()
            select after.Key;
        foreach (var rule in relabeled)
        {
            yield return $"the labels of {rule} change. Check that Prometheus still selects it";
        }
    }

    /// <summary>Finds rules in Helm values, in ConfigMaps and in the manifests that no source includes.</summary>
    private static bool HasUnreadRules(string path, string text, CheckoutVersion version) =>
        PlainRuleFile.MayContainRules(text)
        && text.Contains("expr", StringComparison.Ordinal)
        && !PlainRuleFile.IsRuleFile(text)
        && !ListManifests(version)
            .SelectMany(rule => rule.ExpressionLocations.Groups.SelectMany(group => group).Append(rule.Location))
            .Any(location => location.Path == path);

    private static IEnumerable<MonitoringDocument> ListManifests(CheckoutVersion version) =>
        version.Manifests.Resources.OfType<MonitoringDocument>().Where(resource => resource.Kind == MonitoringKind.PrometheusRule.Name);
}
