namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

internal static partial class Relabeling
{
    /// <summary>
    /// A rule that copies the job name to a temporary label. User-defined relabeling rules can then read the original name after the
    /// <c>job</c> label is overwritten.
    /// </summary>
    public static ConfigMapping SaveJobName =>
        new() { { "source_labels", ToLabelList("job") }, { "target_label", "__tmp_prometheus_job_name" } };

    /// <summary>A rule that drops terminated pods, which no longer serve metrics.</summary>
    public static ConfigMapping DropTerminatedPods =>
        new()
        {
            { "action", "drop" },
            { "source_labels", ToLabelList("__meta_kubernetes_pod_phase") },
            { "regex", "(Failed|Succeeded)" },
        };

    public static ConfigSequence FromManifest(SpecNode rules) => new(rules.Items.Select(ConvertRule));

    public static ConfigSequence ToLabelList(params IEnumerable<string> labels) => ConfigSequence.FromTexts(labels);

    public static ConfigMapping CopyLabel(string targetLabel, string sourceLabel) =>
        new() { { "source_labels", ToLabelList(sourceLabel) }, { "target_label", targetLabel } };

    public static ConfigMapping SetLabel(string targetLabel, string value) =>
        new() { { "target_label", targetLabel }, { "replacement", value } };

    public static ConfigMapping KeepMatching(string sourceLabel, ConfigNode regex) =>
        new()
        {
            { "action", "keep" },
            { "source_labels", ToLabelList(sourceLabel) },
            { "regex", regex },
        };

    public static ConfigMapping CopyIfSet(string targetLabel, string sourceLabel) =>
        new()
        {
            { "source_labels", ToLabelList(sourceLabel) },
            { "target_label", targetLabel },
            { "regex", "(.+)" },
            { "replacement", "${1}" },
        };

    /// <summary>
    /// Returns rules that copy Kubernetes labels to the target. The label names are sanitized in the same way as in Prometheus.
    /// </summary>
    public static IEnumerable<ConfigNode> CopyLabels(string kind, IEnumerable<string> labels) =>
        labels.Select(label => CopyIfSet(ToLabelName(label), $"__meta_kubernetes_{kind}_label_{ToLabelName(label)}"));

    /// <summary>
    /// Appends the relabeling rule that enforces the namespace label. The rule comes last so that the monitor's own rules cannot override
    /// the label. Monitors listed in <c>excludedFromEnforcement</c> are exempt.
    /// </summary>
    public static ConfigSequence AppendEnforcedNamespaceRule(
        RenderingContext context,
        MonitorObject monitor,
        MonitorKind kind,
        ConfigSequence rules
    )
    {
        if (FindEnforcedLabel(context.Spec, monitor.Namespace, monitor.Name, kind) is { } label)
        {
            rules.Add(SetLabel(label, monitor.Namespace));
        }

        return rules;
    }

    public static string ToLabelName(string label) => InvalidLabelCharRegex().Replace(label, "_");

    private static ConfigNode ConvertRule(SpecNode rule)
    {
        var rendered = new ConfigMapping();
        rendered.CopyNonEmpty("source_labels", rule["sourceLabels"]);
        rendered.Copy("separator", rule["separator"]);
        rendered.CopyNonEmpty("target_label", rule["targetLabel"]);
        rendered.CopyNonEmpty("regex", rule["regex"]);
        rendered.CopyNonEmpty("modulus", rule["modulus"]);
        rendered.Copy("replacement", rule["replacement"]);
        if (rule["action"].NonEmptyText is { } action)
        {
            rendered.Add("action", CopiedFields.ToLower(action));
        }

        return rendered;
    }

    /// <summary>Returns the name of the namespace label that is enforced for a resource, or null if no label is enforced.</summary>
    public static string? FindEnforcedLabel(SpecNode spec, string @namespace, string name, MonitorKind kind)
    {
        var isExcluded = spec["excludedFromEnforcement"].Items.Any(exclusion => ExcludesResource(exclusion, @namespace, name, kind));
        return isExcluded ? null : spec["enforcedNamespaceLabel"].NonEmptyText;
    }

    private static bool ExcludesResource(SpecNode exclusion, string @namespace, string name, MonitorKind kind)
    {
        var matchesGroup = exclusion["group"].Text is null or "" or MonitorKind.Group;
        var matchesKind = matchesGroup && exclusion["resource"].Text == kind.Resource;
        var excludedName = exclusion["name"].NonEmptyText;
        var matchesName = excludedName is null || excludedName == name;
        return exclusion["namespace"].Text == @namespace && matchesKind && matchesName;
    }

    [GeneratedRegex("[^a-zA-Z0-9_]", RegexOptions.CultureInvariant)]
    private static partial Regex InvalidLabelCharRegex();
}
