using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Decides whether any server in one version of a checkout selects a PrometheusRule.</summary>
internal sealed partial class RuleSelectors(CheckoutVersion version, CheckoutServer server)
{
    private const string StackChart = "kube-prometheus-stack";

    private readonly Lazy<bool> _hasOtherRulers = new(() =>
        AlertingText.ListYamlFiles(version).Any(file => RulerRegex().IsMatch(file.Text))
        || version.Manifests.Manifests.OfType<PrometheusManifest>().Any(manifest => manifest.Prometheus.AwaitsSpec)
    );

    /// <summary>An unchanged release is not rendered, so its values show the labels that it selects. Unknown labels are null.</summary>
    private List<Dictionary<string, string>?> StackLabels =>
        field ??= [.. ListFilesWith(StackChart).SelectMany(file => file.Roots).Where(InstallsStack).Select(ReadRequiredLabels)];

    public Loading Decide(ClusterKey key)
    {
        var rule = server.Resources.First(resource => resource.Key == key);
        bool HasLabels(Dictionary<string, string>? labels) =>
            labels?.All(label => rule.Labels.GetValueOrDefault(label.Key) == label.Value) == true;
        if (server.Servers.Exists(candidate => MonitorSelection.MaySelect(candidate, rule)) || StackLabels.Exists(HasLabels))
        {
            return Loading.Loaded;
        }

        if (server.Manifest is { } manifest && !_hasOtherRulers.Value)
        {
            var reason = MonitorSelection.Evaluate(manifest, rule, namespaceLabels: null).Reason;
            return new(false, $"{CheckoutServer.GetName(manifest)} does not select them: {reason}");
        }

        if (StackLabels is [] || StackLabels.Contains(null) || _hasOtherRulers.Value)
        {
            return Loading.Unknown;
        }

        var required = DisplayText.EscapeInvisible(string.Join(", ", StackLabels[0]!.Select(label => $"{label.Key}: {label.Value}")));
        return new(false, $"the ruleSelector of {StackChart} requires the labels {{{required}}}. Add them to the manifest");
    }

    private IEnumerable<CheckoutFile> ListFilesWith(string text) =>
        AlertingText.ListYamlFiles(version).Where(file => file.Text.Contains(text, StringComparison.Ordinal));

    private static bool InstallsStack(YamlNode root) =>
        root.FindText("kind") is "HelmRelease" or "Application"
        && CheckoutFile.ListNodes(root).Any(node => (node.FindText("chart") ?? node.FindField("chartRef").FindText("name")) == StackChart);

    private Dictionary<string, string>? ReadRequiredLabels(YamlNode release)
    {
        var nodes = CheckoutFile.ListNodes(release).ToList();
        YamlNode? Find(string key) => nodes.Select(node => node.FindField(key)).FirstOrDefault(node => node is not null);

        // Patches, value files and Secrets can override the selector.
        var (selector, usesRelease) = (Find("ruleSelector"), Find("ruleSelectorNilUsesHelmValues"));
        var hasOtherValues = ListFilesWith("ruleSelector").Any(file => !file.Roots.Contains(release) || (selector ?? usesRelease) is null);
        if (hasOtherValues || (Find("valuesFrom") ?? Find("valueFiles") ?? selector.FindField("matchExpressions")) is not null)
        {
            return null;
        }

        if (selector.FindField("matchLabels") is YamlMapping labels)
        {
            return labels.Entries.Select(label => label.Key.Text).Distinct().ToDictionary(key => key, key => labels.FindText(key) ?? "");
        }

        var prefix = release.FindField("spec").FindText("targetNamespace") is { } target ? $"{target}-" : "";
        var name = (Find("releaseName") as YamlScalar)?.Text ?? prefix + release.FindField("metadata").FindText("name");
        return usesRelease is YamlScalar { Text: "false" } ? [] : new Dictionary<string, string> { ["release"] = name };
    }

    /// <summary>Thanos Ruler, Alloy and the operator of VictoriaMetrics also load PrometheusRules.</summary>
    [GeneratedRegex(@"kind: *ThanosRuler|\.rules\.kubernetes|kind: *VMAlert\b|victoria-metrics-(?:operator|k8s-stack)")]
    private static partial Regex RulerRegex();
}
