using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>A PrometheusRule as the rule file that Prometheus reads.</summary>
public static class RuleFile
{
    /// <summary>Bears the digest of the others beside it.</summary>
    public const string MarkerFile = PrometheusMarkers.RuleFile;

    /// <summary>The rendered texts of each document, keyed by what is left out and enforced.</summary>
    private static readonly ConditionalWeakTable<MonitoringDocument, ConcurrentDictionary<string, string>> Texts = [];

    /// <summary>Fields of a group that only Thanos knows.</summary>
    private static readonly HashSet<string> OfThanos = ["partial_response_strategy"];

    private static readonly VersionGate[] NewFields = [VersionGates.RuleGroups.Labels, VersionGates.RuleGroups.QueryOffset];

    /// <summary>
    /// Names of their files. Prometheus knows a group by file and name, and keeps the state of its alerts only while both stay, so nothing
    /// that changes with the content is part of it. Two rules may come to the same, as <c>a/b-c</c> and <c>a-b/c</c> do: then that of the
    /// longer namespace has a letter that no name of Kubernetes can have.
    /// </summary>
    public static IReadOnlyDictionary<MonitoringDocument, string> NamesOf(IEnumerable<MonitoringDocument> rules) =>
        rules
            .GroupBy(rule => NameOf(rule.Key))
            .SelectMany(same =>
                same.OrderBy(rule => rule.Key.Namespace.Length)
                    .Select(
                        (rule, turn) =>
                            (
                                Rule: rule,
                                Name: turn == 0 && same.Key != MarkerFile ? same.Key : $"{rule.Key.Namespace}_{rule.Key.Name}.yaml"
                            )
                    )
            )
            .ToDictionary(file => file.Rule, file => file.Name);

    /// <summary>That of a rule which no other comes to the same name with.</summary>
    public static string NameOf(ClusterKey rule) => $"{rule.Namespace}-{rule.Name}.yaml";

    /// <summary>Returns the file without what the release would refuse it for. Of a document that stays it is written once.</summary>
    public static string TextOf(MonitoringDocument rule, PrometheusVersion version) => TextOf(rule, version, label: null);

    /// <summary>The same for a Prometheus, which may keep rules to the series of their namespace.</summary>
    public static string TextOf(MonitoringDocument rule, RenderingInput input) =>
        TextOf(rule, input.Version, Relabeling.EnforcedLabel(input.Spec, rule.Key.Namespace, rule.Key.Name, MonitorKind.PrometheusRule));

    /// <summary>Returns a file that was at work, kept to the series of its namespace if this Prometheus asks for that now.</summary>
    public static string Renew(string text, ClusterKey rule, RenderingInput input)
    {
        var label = Relabeling.EnforcedLabel(input.Spec, rule.Namespace, rule.Name, MonitorKind.PrometheusRule);
        if (label is null || ConfigParser.Parse(text) is not ConfigMapping root || root["groups"] is not ConfigSequence groups)
        {
            return text;
        }

        var scoped = groups.OfType<ConfigMapping>().Select(group => Scoped(group, label, rule.Namespace));
        return ConfigWriter.Write(root.With("groups", new ConfigSequence(scoped)));
    }

    private static string TextOf(MonitoringDocument rule, PrometheusVersion version, string? label)
    {
        var unknown = UnknownTo(version, rule).Select(gate => gate.Name).ToHashSet();
        return Texts
            .GetValue(rule, _ => new(StringComparer.Ordinal))
            .GetOrAdd($"{label} {string.Join(' ', unknown)}", _ => Write(rule, unknown, label));
    }

    /// <summary>Returns the fields of a rule's groups that came with a later release.</summary>
    public static IEnumerable<VersionGate> UnknownTo(PrometheusVersion version, MonitoringDocument rule) =>
        NewFields.Where(gate => !gate.Admits(version) && rule.Spec["groups"].Items.Any(group => group[gate.Name].Exists));

    private static string Write(MonitoringDocument rule, IReadOnlySet<string> without, string? label)
    {
        var groups = rule.Spec["groups"].Items.Select(group => Group(group, without));
        var scoped = label is null ? groups : groups.Select(group => Scoped(group, label, rule.Key.Namespace));
        return ConfigWriter.Write(new ConfigMapping { { "groups", new ConfigSequence(scoped) } });
    }

    /// <summary>Rules that read only the series of a namespace, and say it of all that they yield.</summary>
    private static ConfigMapping Scoped(ConfigMapping group, string label, string @namespace) =>
        group["rules"] is not ConfigSequence rules
            ? group
            : group.With(
                "rules",
                new ConfigSequence(
                    rules
                        .OfType<ConfigMapping>()
                        .Select(rule =>
                            rule.With("expr", ScopedExpression.Rewrite((rule["expr"] as ConfigScalar)?.Text ?? "", label, @namespace))
                                .With("labels", (rule["labels"] as ConfigMapping ?? []).With(label, @namespace))
                        )
                )
            );

    /// <summary>Distributes files over ConfigMaps and gives each its digest.</summary>
    /// <inheritdoc cref="RuleDistribution.Distribute"/>
    public static ImmutableArray<MarkedRules> Distribute(
        ImmutableSortedDictionary<string, string> files,
        ImmutableArray<MarkedRules> before,
        int mounted
    ) => [.. RuleDistribution.Distribute(files, before, mounted).Select(Mark)];

    private static MarkedRules Mark(ImmutableSortedDictionary<string, string> files)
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

    private static ConfigMapping Group(SpecNode group, IReadOnlySet<string> without)
    {
        var mapping = new ConfigMapping();
        foreach (var (key, value) in group.Fields.Where(field => !without.Contains(field.Key) && !OfThanos.Contains(field.Key)))
        {
            mapping.Add(key, Node(value));
        }

        return mapping;
    }

    private static ConfigNode Node(SpecNode value)
    {
        if (value.IsList)
        {
            return new ConfigSequence(value.Items.Select(Node));
        }

        if (!value.IsMapping)
        {
            // An expression may be written as a bare number; Prometheus wants text there, and reads a number as such.
            return new ConfigScalar(value.ScalarText ?? "", isText: value.IsText);
        }

        var mapping = new ConfigMapping();
        foreach (var (key, item) in value.Fields)
        {
            mapping.Add(key, Node(item));
        }

        return mapping;
    }
}
