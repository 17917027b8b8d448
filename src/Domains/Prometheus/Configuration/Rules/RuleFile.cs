using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

public static class RuleFile
{
    /// <summary>The name of the file that contains the digest of the other rule files in its ConfigMap.</summary>
    public const string MarkerFile = PrometheusMarkers.RuleFile;

    /// <summary>Caches the rule file texts of each PrometheusRule, keyed by the enforced namespace label and the omitted fields.</summary>
    private static readonly ConditionalWeakTable<MonitoringManifest, ConcurrentDictionary<string, string>> Texts = [];

    private static readonly HashSet<string> ThanosOnlyFields = ["partial_response_strategy"];

    private static readonly VersionGate[] NewFields = [VersionGates.RuleGroups.Labels, VersionGates.RuleGroups.QueryOffset];

    /// <summary>
    /// Returns the file name of each PrometheusRule. Prometheus tracks alert state by file name and group name, so the file name never
    /// depends on the content. Two resources such as <c>a/b-c</c> and <c>a-b/c</c> would get the same file name. In that case, the resource
    /// with the longer namespace gets an underscore between its namespace and name. Kubernetes names cannot contain underscores, so the
    /// result is unique.
    /// </summary>
    public static IReadOnlyDictionary<ClusterKey, string> AssignFileNames(IEnumerable<ClusterKey> rules) =>
        rules.GroupBy(GetName).SelectMany(ResolveNameConflict).ToDictionary(file => file.Rule, file => file.Name);

    private static IEnumerable<(ClusterKey Rule, string Name)> ResolveNameConflict(IGrouping<string, ClusterKey> sameName) =>
        sameName
            .OrderBy(rule => rule.Namespace.Length)
            .Select((rule, index) => (rule, index == 0 && sameName.Key != MarkerFile ? sameName.Key : GetAlternativeName(rule)));

    /// <summary>Returns the file name of a PrometheusRule whose normal file name is taken.</summary>
    public static string GetAlternativeName(ClusterKey rule) => $"{rule.Namespace}_{rule.Name}.yaml";

    /// <summary>Returns the file name of a PrometheusRule, assuming that no other rule has the same file name.</summary>
    public static string GetName(ClusterKey rule) => $"{rule.Namespace}-{rule.Name}.yaml";

    public static string Render(MonitoringManifest rule, PrometheusVersion version) => Render(rule, version, label: null);

    public static string Render(MonitoringManifest rule, RenderingInput input) =>
        Render(
            rule,
            input.Version,
            Relabeling.FindEnforcedLabel(input.Spec, rule.Key.Namespace, rule.Key.Name, MonitorKind.PrometheusRule)
        );

    public static string EnforceNamespace(string text, ClusterKey rule, RenderingInput input)
    {
        var label = Relabeling.FindEnforcedLabel(input.Spec, rule.Namespace, rule.Name, MonitorKind.PrometheusRule);
        if (label is null || ConfigParser.Parse(text) is not ConfigMapping root || root["groups"] is not ConfigSequence groups)
        {
            return text;
        }

        var scopedGroups = groups.OfType<ConfigMapping>().Select(group => ScopeGroup(group, label, rule.Namespace));
        return ConfigWriter.Write(root.With("groups", new ConfigSequence(scopedGroups)));
    }

    private static string Render(MonitoringManifest rule, PrometheusVersion version, string? label)
    {
        var omittedFields = FindUnsupportedFields(version, rule).Select(gate => gate.Name).ToHashSet();
        return Texts
            .GetValue(rule, _ => new(StringComparer.Ordinal))
            .GetOrAdd($"{label} {string.Join(' ', omittedFields)}", _ => Write(rule, omittedFields, label));
    }

    public static IEnumerable<VersionGate> FindUnsupportedFields(PrometheusVersion version, MonitoringManifest rule) =>
        NewFields.Where(gate => !gate.Supports(version) && rule.Spec["groups"].Items.Any(group => group[gate.Name].Exists));

    private static string Write(MonitoringManifest rule, IReadOnlySet<string> omittedFields, string? label)
    {
        var groups = rule.Spec["groups"].Items.Select(group => ConvertGroup(group, omittedFields));
        var scopedGroups = label is null ? groups : groups.Select(group => ScopeGroup(group, label, rule.Key.Namespace));
        return ConfigWriter.Write(new ConfigMapping { { "groups", new ConfigSequence(scopedGroups) } });
    }

    /// <summary>Restricts a group's rules to the series of one namespace and adds the namespace label to their output.</summary>
    private static ConfigMapping ScopeGroup(ConfigMapping group, string label, string @namespace) =>
        group["rules"] is ConfigSequence rules
            ? group.With("rules", new ConfigSequence(rules.OfType<ConfigMapping>().Select(rule => ScopeRule(rule, label, @namespace))))
            : group;

    private static ConfigMapping ScopeRule(ConfigMapping rule, string label, string @namespace) =>
        rule.With("expr", ScopedExpression.Rewrite((rule["expr"] as ConfigScalar)?.Text ?? "", label, @namespace))
            .With("labels", (rule["labels"] as ConfigMapping ?? []).With(label, @namespace));

    /// <summary>Distributes rule files across ConfigMaps and adds a digest marker to each ConfigMap.</summary>
    /// <inheritdoc cref="RuleDistribution.Distribute"/>
    public static ImmutableArray<MarkedRules> Distribute(
        ImmutableSortedDictionary<string, string> files,
        ImmutableArray<MarkedRules> before,
        int mountedCount
    ) => [.. RuleDistribution.Distribute(files, before, mountedCount).Select(WithDigestMarker)];

    private static MarkedRules WithDigestMarker(ImmutableSortedDictionary<string, string> files)
    {
        var digest = Digests.Combine(files.SelectMany(file => (string[])[file.Key, file.Value]));
        var marker = $"""
            groups:
            - name: {PrometheusMarkers.RuleGroup}
              interval: 1h
              rules:
              - record: {PrometheusMarkers.RuleGroup.Replace('-', '_')}
                expr: vector(0) > 1
                labels:
                  {PrometheusMarkers.RuleLabel}: "{digest}"

            """;
        return new(digest, files.SetItem(MarkerFile, marker));
    }

    private static ConfigMapping ConvertGroup(SpecNode group, IReadOnlySet<string> omittedFields)
    {
        var mapping = new ConfigMapping();
        var keptFields = group.Fields.Where(field => !omittedFields.Contains(field.Key) && !ThanosOnlyFields.Contains(field.Key));
        foreach (var (key, value) in keptFields)
        {
            mapping.Add(key, ConvertNode(value));
        }

        return mapping;
    }

    private static ConfigNode ConvertNode(SpecNode value)
    {
        if (value.IsList)
        {
            return new ConfigSequence(value.Items.Select(ConvertNode));
        }

        if (!value.IsMapping)
        {
            // An expression can be a bare number. Prometheus expects a string there, but it accepts an unquoted number as a string.
            return new ConfigScalar(value.ScalarText ?? "", isText: value.IsText);
        }

        var mapping = new ConfigMapping();
        foreach (var (key, item) in value.Fields)
        {
            mapping.Add(key, ConvertNode(item));
        }

        return mapping;
    }
}
