using GitOpsOperator.Monitoring.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>
/// Explains why a job has no targets by replaying its filters on the targets that Prometheus has discovered. The operator therefore needs
/// no access to Services or pods. Of the discovered labels, an explanation shows only port names and numbers.
/// </summary>
public static partial class TargetCause
{
    public const string Unspecific =
        "Prometheus has dropped all discovered targets. Check the monitor's selector, port and relabelings on the Service Discovery page";

    private const string DroppedByRelabelingCause = "a relabeling drops all targets that the monitor selects";
    private const int MaxListed = 5;

    public static string ExplainEmptyDiscovery(ConfigMapping job)
    {
        if (FindDiscovery(job) is not { } discovery)
        {
            return "service discovery returns no targets. Check the log of Prometheus for discovery errors";
        }

        if (DiscoversAllPods(job))
        {
            return "Prometheus discovers no pod in any namespace, not even its own. Create a ClusterRoleBinding that lets its "
                + "ServiceAccount list and watch pods";
        }

        var objectNoun = GetText(discovery["role"]) switch
        {
            "pod" => "pod",
            "endpoints" or "endpointslice" => "Service with endpoints",
            _ => "matching object",
        };
        return $"Prometheus discovers no {objectNoun}{DescribeScope(job)}. Check the monitor's selector and namespaceSelector, and that "
            + "the ServiceAccount of Prometheus may list and watch those objects";
    }

    /// <summary>Such a job discovers at least the pod of Prometheus, unless its discovery fails.</summary>
    public static bool DiscoversAllPods(ConfigMapping job) =>
        FindDiscovery(job) is { } discovery
        && GetText(discovery["role"]) == "pod"
        && discovery["namespaces"] is null
        && discovery["selectors"] is null
        && discovery["api_server"] is null;

    /// <param name="droppedTargets">The discovered labels of every target of the job.</param>
    public static string ExplainDroppedTargets(ConfigMapping job, IReadOnlyCollection<ILookup<string, string>> droppedTargets)
    {
        // The filters for the selector and the port come first. Later rules can depend on labels that other rules have set.
        var leadingFilters = GetItems(job["relabel_configs"])
            .OfType<ConfigMapping>()
            .Where(rule => GetText(rule["target_label"]) != "__tmp_prometheus_job_name")
            .TakeWhile(IsFilterRule);

        var remainingTargets = droppedTargets;
        foreach (var filter in leadingFilters)
        {
            var sourceLabels = GetItems(filter["source_labels"]).Select(GetText).ToList();
            var passingTargets = ListTargetsPassingFilter(filter, sourceLabels, remainingTargets);
            if (passingTargets is null)
            {
                return DroppedByRelabelingCause;
            }

            if (passingTargets.Count == 0)
            {
                return ExplainWhyFilterDropsAll(job, filter, sourceLabels[0], remainingTargets);
            }

            remainingTargets = passingTargets;
        }

        return DroppedByRelabelingCause;
    }

    private static bool IsFilterRule(ConfigMapping rule) =>
        GetItems(rule["source_labels"]).Count > 0 && GetText(rule["action"]) is "keep" or "drop";

    /// <summary>Returns the targets that pass a filter, or null if .NET cannot evaluate the filter's RE2 expression.</summary>
    private static List<ILookup<string, string>>? ListTargetsPassingFilter(
        ConfigMapping rule,
        List<string> labels,
        IEnumerable<ILookup<string, string>> targets
    )
    {
        try
        {
            var pattern = new Regex($"^(?:{GetText(rule["regex"])})$", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
            var keepsMatches = GetText(rule["action"]) == "keep";
            return [.. targets.Where(target => pattern.IsMatch(JoinLabelValues(target, labels)) == keepsMatches)];
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    private static string JoinLabelValues(ILookup<string, string> target, List<string> labelNames) =>
        string.Join(';', labelNames.Select(labelName => target[labelName].FirstOrDefault()));

    private static string ExplainWhyFilterDropsAll(
        ConfigMapping job,
        ConfigMapping rule,
        string label,
        IEnumerable<ILookup<string, string>> targets
    )
    {
        if (SelectorLabelRegex().Match(label) is { Success: true } selectorLabel)
        {
            return ExplainUnmatchedSelector(job, selectorLabel);
        }

        if (PortLabelRegex().IsMatch(label))
        {
            return ExplainUnmatchedPort(rule, label, targets);
        }

        return label == "__meta_kubernetes_pod_phase" ? "all discovered pods have terminated" : DroppedByRelabelingCause;
    }

    private static string ExplainUnmatchedSelector(ConfigMapping job, Match selectorLabel)
    {
        var objectNoun = selectorLabel.Groups["kind"].Value switch
        {
            "service" => "Service with endpoints",
            "ingress" => "Ingress",
            _ => "pod",
        };
        var key = HealthText.Quote(selectorLabel.Groups["key"].Value);
        var spellingNote = key.Contains('_', StringComparison.Ordinal) ? " (Prometheus writes punctuation as underscores)" : "";
        return $"the selector matches no {objectNoun}{DescribeScope(job)}. Check its label {key}{spellingNote}";
    }

    private static string ExplainUnmatchedPort(ConfigMapping rule, string portLabel, IEnumerable<ILookup<string, string>> targets)
    {
        var ownerNoun = portLabel.Contains("_container_", StringComparison.Ordinal) ? "pods" : "Services";
        var ports = targets
            .SelectMany(target => target[portLabel])
            .Where(port => PortNameRegex().IsMatch(port))
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        var portHint = ports.Count == 0 ? "They declare no matching kind of port" : $"Their ports are {FormatNames(ports)}";
        return $"the selected {ownerNoun} have no port {HealthText.Quote(GetText(rule["regex"]))}. {portHint}";
    }

    private static string DescribeScope(ConfigMapping job)
    {
        var scope = FindDiscovery(job)?["namespaces"] as ConfigMapping;
        var namespaces = GetItems(scope?["names"]).Select(GetText).ToList();
        return namespaces.Count > 0 ? $" in namespace {FormatNames(namespaces)}" : "";
    }

    private static string FormatNames(List<string> names) =>
        string.Join(", ", names.Take(MaxListed).Select(HealthText.Quote)) + (names.Count > MaxListed ? " and others" : "");

    private static ConfigMapping? FindDiscovery(ConfigMapping job) =>
        GetItems(job["kubernetes_sd_configs"]).FirstOrDefault() as ConfigMapping;

    private static ConfigSequence GetItems(ConfigNode? node) => node as ConfigSequence ?? [];

    private static string GetText(ConfigNode? node) => (node as ConfigScalar)?.Text ?? "";

    [GeneratedRegex("^__meta_kubernetes_(?<kind>service|pod|ingress)_label(?:present)?_(?<key>.+)$")]
    private static partial Regex SelectorLabelRegex();

    [GeneratedRegex("^__meta_kubernetes_(?:endpoint|endpointslice|pod_container)_port_(?:name|number)$")]
    private static partial Regex PortLabelRegex();

    [GeneratedRegex("^[a-z0-9-]{1,63}$")]
    private static partial Regex PortNameRegex();
}
