using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Cli;

/// <summary>
/// Checks the expressions and templates of each PrometheusRule with promtool, as part of the <c>validate PATH</c> command. A rule is
/// checked against the version of every Prometheus that selects the rule.
/// </summary>
internal static class ExpressionCheck
{
    public static async Task<ManifestCheckResult> CheckAsync(
        DesiredState state,
        PromtoolCheck promtool,
        CancellationToken cancellationToken
    )
    {
        var rules = state
            .Resources.OfType<MonitoringManifest>()
            .Where(resource => resource.Kind == MonitoringKind.PrometheusRule.Name)
            .ToArray();
        var servers = state.Manifests.OfType<PrometheusManifest>().Select(manifest => manifest.Prometheus).ToArray();
        var defaultVersion = SelectedObjects.DefaultVersion;
        if (promtool.FindToolVersion(defaultVersion) is null)
        {
            // The version is unknown for a rule that no server in Git selects, so the user's promtool is the best guess.
            defaultVersion = promtool.StandaloneVersion ?? defaultVersion;
        }

        var batches = rules
            .SelectMany(rule => ListTargetVersions(rule, servers, defaultVersion).Select(server => (Rule: rule, Server: server)))
            .GroupBy(entry => (entry.Server.Version, Features: string.Join(',', entry.Server.Features)));
        foreach (var batch in batches)
        {
            var (version, features) = batch.First().Server;
            var texts = batch.Select(entry => RuleFile.Render(entry.Rule, version));
            await promtool.PrecheckRulesAsync(version, texts, features, cancellationToken);
        }

        var findings = ImmutableArray.CreateBuilder<Finding>();
        var uncheckedCount = 0;
        foreach (var rule in rules)
        {
            var results = new HashSet<ToolResult>();
            foreach (var (version, features) in ListTargetVersions(rule, servers, defaultVersion))
            {
                results.Add(await promtool.CheckRulesAsync(version, RuleFile.Render(rule, version), features, cancellationToken));
            }

            uncheckedCount += results.OfType<ToolResult.NotChecked>().Any() ? 1 : 0;
            findings.AddRange(results.OfType<ToolResult.Invalid>().Select(invalid => CreateFinding(rule, invalid.Error)));
        }

        var uncheckedNote =
            $"The expressions in {Plural.Format(uncheckedCount, "PrometheusRule")} were not validated. To validate them, add "
            + "a promtool for your Prometheus version to PATH, or set --promtool.";
        return new(findings.DrainToImmutable(), uncheckedCount == 0 ? [] : [uncheckedNote]);
    }

    internal static Finding CreateFinding(MonitoringManifest manifest, string error)
    {
        var finding = new Finding(
            FindingSeverity.Error,
            manifest.Location,
            "spec.groups",
            $"promtool validation failed: {error}",
            PrometheusValidationRules.RefusedByPrometheus.Id,
            manifest.Key
        );
        if (PromtoolError.FindRule(error) is not { } rule)
        {
            return finding;
        }

        var group = manifest.Spec["groups"].Items.Select(item => item["name"].Text).ToList().IndexOf(rule.Group);
        return manifest.ExpressionLocations.Find(group, rule.Index) is { } location
            ? finding with
            {
                Location = location,
                Field = $"spec.groups[{group}].rules[{rule.Index}]",
            }
            : finding;
    }

    private static IEnumerable<(PrometheusVersion Version, IEnumerable<string> Features)> ListTargetVersions(
        MonitoringManifest rule,
        MonitoringManifest[] servers,
        PrometheusVersion defaultVersion
    ) =>
        servers
            .Where(server => MonitorSelection.Evaluate(server, rule, NamespaceLabels.GetBuiltIn(rule.Key.Namespace)).IsSelected)
            .Select(server => (GetVersion(server), server.Spec["enableFeatures"].Texts))
            .DefaultIfEmpty((defaultVersion, []));

    private static PrometheusVersion GetVersion(MonitoringManifest server) =>
        PrometheusVersion.TryParse(server.Spec["version"].Text, out var version) ? version : SelectedObjects.DefaultVersion;
}
