using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Rules;

public static class RuleFile
{
    /// <summary>The name of the file that contains the digest of the other rule files in its ConfigMap.</summary>
    public const string MarkerFile = PrometheusMarkers.RuleFile;

    /// <summary>Caches the rule file texts of each PrometheusRule, keyed by the enforced namespace label and the omitted fields.</summary>
    private static readonly ConditionalWeakTable<MonitoringManifest, ConcurrentDictionary<string, string>> TextsByRule = [];

    private static readonly HashSet<string> ThanosOnlyFields = ["partial_response_strategy"];

    private static readonly VersionGate[] VersionedGroupFields = [VersionGates.RuleGroups.Labels, VersionGates.RuleGroups.QueryOffset];

    /// <summary>
    /// Returns the file name of each PrometheusRule. Prometheus tracks alert state by file name and group name, so the file name never
    /// depends on the content. Two resources such as <c>a/b-c</c> and <c>a-b/c</c> would get the same file name. In that case, the resource
    /// with the longer namespace gets an underscore between its namespace and name. Kubernetes names cannot contain underscores, so the
    /// result is unique.
    /// </summary>
    public static IReadOnlyDictionary<ClusterKey, string> AssignFileNames(IEnumerable<ClusterKey> rules)
    {
        var fileNameByRule = new Dictionary<ClusterKey, string>();
        foreach (var rulesWithSameFileName in rules.GroupBy(GetName))
        {
            var normalFileName = rulesWithSameFileName.Key;
            foreach (var (rank, rule) in rulesWithSameFileName.OrderBy(rule => rule.Namespace.Length).Index())
            {
                var getsNormalName = rank == 0 && normalFileName != MarkerFile;
                var fileName = getsNormalName ? normalFileName : GetAlternativeName(rule);
                fileNameByRule.Add(rule, fileName);
            }
        }

        return fileNameByRule;
    }

    /// <summary>Returns the file name of a PrometheusRule whose normal file name is taken.</summary>
    public static string GetAlternativeName(ClusterKey rule) => $"{rule.Namespace}_{rule.Name}.yaml";

    /// <summary>Returns the file name of a PrometheusRule, assuming that no other rule has the same file name.</summary>
    public static string GetName(ClusterKey rule) => $"{rule.Namespace}-{rule.Name}.yaml";

    public static string Render(MonitoringManifest rule, PrometheusVersion version) => Render(rule, version, namespaceLabel: null);

    public static string Render(MonitoringManifest rule, RenderingInput input) =>
        Render(
            rule,
            input.Version,
            Relabeling.FindEnforcedLabel(input.Spec, rule.Key.Namespace, rule.Key.Name, MonitorKind.PrometheusRule)
        );

    public static string EnforceNamespace(string ruleFileText, ClusterKey ruleKey, RenderingInput input)
    {
        var namespaceLabel = Relabeling.FindEnforcedLabel(input.Spec, ruleKey.Namespace, ruleKey.Name, MonitorKind.PrometheusRule);
        if (namespaceLabel is null)
        {
            return ruleFileText;
        }

        if (ConfigParser.Parse(ruleFileText) is ConfigMapping root && root["groups"] is ConfigSequence groups)
        {
            var scopedGroups = groups
                .OfType<ConfigMapping>()
                .Select(group => RestrictGroupToNamespace(group, namespaceLabel, ruleKey.Namespace));
            return ConfigWriter.Write(root.With("groups", new ConfigSequence(scopedGroups)));
        }

        return ruleFileText;
    }

    private static string Render(MonitoringManifest rule, PrometheusVersion version, string? namespaceLabel)
    {
        var omittedFields = FindUnsupportedFields(version, rule).Select(gate => gate.Name).ToHashSet();
        var textByCacheKey = TextsByRule.GetValue(rule, _ => new(StringComparer.Ordinal));
        var cacheKey = $"{namespaceLabel} {string.Join(' ', omittedFields)}";
        return textByCacheKey.GetOrAdd(cacheKey, _ => WriteYaml(rule, omittedFields, namespaceLabel));
    }

    public static IEnumerable<VersionGate> FindUnsupportedFields(PrometheusVersion version, MonitoringManifest rule) =>
        VersionedGroupFields.Where(gate => !gate.Supports(version) && HasGroupWithField(rule, gate.Name));

    private static bool HasGroupWithField(MonitoringManifest rule, string fieldName) =>
        rule.Spec["groups"].Items.Any(group => group[fieldName].Exists);

    private static string WriteYaml(MonitoringManifest rule, IReadOnlySet<string> omittedFields, string? namespaceLabel)
    {
        var groups = rule.Spec["groups"].Items.Select(group => ConvertGroup(group, omittedFields));
        var scopedGroups = namespaceLabel is null
            ? groups
            : groups.Select(group => RestrictGroupToNamespace(group, namespaceLabel, rule.Key.Namespace));
        return ConfigWriter.Write(new ConfigMapping { { "groups", new ConfigSequence(scopedGroups) } });
    }

    /// <summary>Restricts a group's rules to the series of one namespace and adds the namespace label to their output.</summary>
    private static ConfigMapping RestrictGroupToNamespace(ConfigMapping group, string namespaceLabel, string @namespace)
    {
        if (group["rules"] is not ConfigSequence rules)
        {
            return group;
        }

        var scopedRules = rules.OfType<ConfigMapping>().Select(rule => RestrictRuleToNamespace(rule, namespaceLabel, @namespace));
        return group.With("rules", new ConfigSequence(scopedRules));
    }

    private static ConfigMapping RestrictRuleToNamespace(ConfigMapping rule, string namespaceLabel, string @namespace)
    {
        var expression = (rule["expr"] as ConfigScalar)?.Text ?? "";
        var scopedExpression = ScopedExpression.Rewrite(expression, namespaceLabel, @namespace);
        var labels = rule["labels"] as ConfigMapping ?? [];
        return rule.With("expr", scopedExpression).With("labels", labels.With(namespaceLabel, @namespace));
    }

    /// <summary>Distributes rule files across ConfigMaps and adds a digest marker to each ConfigMap.</summary>
    /// <inheritdoc cref="RuleDistribution.Distribute"/>
    public static ImmutableArray<MarkedRules> Distribute(
        ImmutableSortedDictionary<string, string> files,
        ImmutableArray<MarkedRules> previousConfigMaps,
        int mountedCount
    ) => [.. RuleDistribution.Distribute(files, previousConfigMaps, mountedCount).Select(WithDigestMarker)];

    private static MarkedRules WithDigestMarker(ImmutableSortedDictionary<string, string> files)
    {
        var digest = Digests.HashParts(files.SelectMany(file => (string[])[file.Key, file.Value]));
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

    private static ConfigNode ConvertNode(SpecNode node)
    {
        if (node.IsList)
        {
            return new ConfigSequence(node.Items.Select(ConvertNode));
        }

        if (!node.IsMapping)
        {
            // An expression can be a bare number. Prometheus expects a string there, but it accepts an unquoted number as a string.
            return new ConfigScalar(node.ScalarText ?? "", isText: node.IsText);
        }

        var mapping = new ConfigMapping();
        foreach (var (key, child) in node.Fields)
        {
            mapping.Add(key, ConvertNode(child));
        }

        return mapping;
    }
}
