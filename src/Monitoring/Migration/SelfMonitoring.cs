using System.Text.Json.Nodes;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Makes the release's Prometheus load the operator's PodMonitor and alerts, which replace those of prometheus-operator.</summary>
internal sealed class SelfMonitoring(StackRelease release, string operatorNamespace)
{
    private static readonly string[] SelectorPrefixes = ["podMonitor", "rule"];

    private readonly ReleaseObject? _prometheus = release.Servers.FirstOrDefault(server => server.Kind != ReleaseObject.Alertmanager);

    private Dictionary<string, string> Labels =>
        SelectorPrefixes
            .SelectMany(selectorPrefix => ListRequiredLabels(_prometheus?.Spec[$"{selectorPrefix}Selector"] ?? default))
            .DistinctBy(label => label.Key)
            .ToDictionary();

    public JsonObject CreateValues() =>
        new()
        {
            ["enabled"] = true,
            ["labels"] = new JsonObject(Labels.Select(label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value))),
        };

    /// <param name="allowedNamespaces">The namespaces from which the servers may select resources, or none if all are allowed.</param>
    public IEnumerable<string> ListWarnings(IReadOnlyCollection<string> allowedNamespaces)
    {
        var excludingSettings = SelectorPrefixes.SelectMany(ListExcludingSelectors).Distinct().ToList();
        if (allowedNamespaces.Count > 0 && !allowedNamespaces.Contains(operatorNamespace))
        {
            excludingSettings.Add("the repository's allow.namespaces");
        }

        if (excludingSettings.Count == 0)
        {
            return [];
        }

        return
        [
            $"Prometheus may not load the operator's PodMonitor and rules from the namespace {operatorNamespace}, so a rejected "
                + $"resource would raise no alert. Check {string.Join(", ", excludingSettings)}",
        ];
    }

    private IEnumerable<string> ListExcludingSelectors(string selectorPrefix)
    {
        if (_prometheus is not { Kind: ReleaseObject.Prometheus, Spec: var spec })
        {
            yield return "the selectors of the Prometheus that evaluates your alerts";
            yield break;
        }

        var labelSelector = spec[$"{selectorPrefix}Selector"];
        if (!labelSelector.Exists || ListRequiredLabels(labelSelector).Except(Labels).Any())
        {
            yield return $"spec.{selectorPrefix}Selector";
        }

        var namespaceSelector = spec[$"{selectorPrefix}NamespaceSelector"];
        var selectsOperatorNamespace = namespaceSelector.Exists ? namespaceSelector.IsBlank : _prometheus.Namespace == operatorNamespace;
        if (!selectsOperatorNamespace)
        {
            yield return $"spec.{selectorPrefix}NamespaceSelector";
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> ListRequiredLabels(SpecNode selector)
    {
        foreach (var (labelName, labelValue) in selector["matchLabels"].Fields)
        {
            yield return new(labelName, labelValue.ScalarText ?? "");
        }

        foreach (var expression in selector["matchExpressions"].Items)
        {
            if (expression["operator"].Text is "In" or "Exists")
            {
                var acceptedValue = expression["values"].Texts.FirstOrDefault(defaultValue: "true");
                yield return new(expression["key"].Text ?? "", acceptedValue);
            }
        }
    }
}
