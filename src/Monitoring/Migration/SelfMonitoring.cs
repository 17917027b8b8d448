using System.Text.Json.Nodes;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Makes the release's Prometheus load the operator's PodMonitor and alerts, which replace those of prometheus-operator.</summary>
internal sealed class SelfMonitoring(StackRelease release, string operatorNamespace)
{
    private static readonly string[] Prefixes = ["podMonitor", "rule"];

    private readonly ReleaseObject? _prometheus = release.Servers.FirstOrDefault(server => server.Kind != ReleaseObject.Alertmanager);

    private Dictionary<string, string> Labels =>
        Prefixes
            .SelectMany(prefix => ListRequiredLabels(_prometheus?.Spec[$"{prefix}Selector"] ?? default))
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
        var obstacles = Prefixes.SelectMany(ListObstacles).Distinct().ToList();
        if (allowedNamespaces.Count > 0 && !allowedNamespaces.Contains(operatorNamespace))
        {
            obstacles.Add("the repository's allow.namespaces");
        }

        return obstacles.Count == 0
            ? []
            :
            [
                $"Prometheus may not load the operator's PodMonitor and rules from the namespace {operatorNamespace}, so a rejected "
                    + $"resource would raise no alert. Check {string.Join(", ", obstacles)}",
            ];
    }

    private IEnumerable<string> ListObstacles(string prefix)
    {
        if (_prometheus is not { Kind: ReleaseObject.Prometheus, Spec: var spec })
        {
            yield return "the selectors of the Prometheus that evaluates your alerts";
            yield break;
        }

        if (!spec[$"{prefix}Selector"].Exists || ListRequiredLabels(spec[$"{prefix}Selector"]).Except(Labels).Any())
        {
            yield return $"spec.{prefix}Selector";
        }

        var namespaceSelector = spec[$"{prefix}NamespaceSelector"];
        var selectsOperatorNamespace = namespaceSelector.Exists ? namespaceSelector.IsBlank : _prometheus.Namespace == operatorNamespace;
        if (!selectsOperatorNamespace)
        {
            yield return $"spec.{prefix}NamespaceSelector";
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> ListRequiredLabels(SpecNode selector) =>
        [
            .. selector["matchLabels"].Fields.Select(label => KeyValuePair.Create(label.Key, label.Value.ScalarText ?? "")),
            .. from expression in selector["matchExpressions"].Items
            where expression["operator"].Text is "In" or "Exists"
            select KeyValuePair.Create(expression["key"].Text ?? "", expression["values"].Texts.FirstOrDefault("true")),
        ];
}
