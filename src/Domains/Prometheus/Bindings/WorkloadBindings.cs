using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Prometheus.Bindings;

/// <summary>
/// Computes the <c>status.bindings</c> field of a monitor or rule. The field has an entry for each Prometheus that selects the resource.
/// The format is defined by prometheus-operator
/// (https://prometheus-operator.dev/docs/api-reference/api/#monitoring.coreos.com/v1.WorkloadBinding). This class has no side effects.
/// </summary>
public static class WorkloadBindings
{
    private const string Group = "monitoring.coreos.com";
    private const string Accepted = "Accepted";

    /// <summary>The condition reason that prometheus-operator uses for every error in a selected resource.</summary>
    private const string InvalidConfigurationReason = "InvalidConfiguration";

    /// <summary>
    /// Updates the entry for one Prometheus and returns all bindings of the resource. Returns null if the entry is already up to date.
    /// </summary>
    /// <param name="selection">The selection result, or null if this Prometheus does not select the resource.</param>
    /// <param name="generation">The generation of the resource that was evaluated.</param>
    public static JsonArray? ComputeBindingsIfChanged(
        JsonObject? status,
        ClusterKey prometheus,
        SelectedObject? selection,
        long generation,
        DateTimeOffset now
    )
    {
        var bindings = status?["bindings"] as JsonArray ?? [];
        var ownBinding = bindings.FirstOrDefault(binding => BelongsTo(binding, prometheus));
        var liveCondition = (ownBinding?["conditions"] as JsonArray)?.FirstOrDefault(condition => GetText(condition, "type") == Accepted);
        if (selection is null or { IsIncluded: false, Error: null })
        {
            return ownBinding is null ? null : WithoutBinding(bindings, ownBinding);
        }

        var acceptedStatus = selection.Error is null ? "True" : "False";
        var reason = selection.Error is null ? null : InvalidConfigurationReason;
        var hasSameStatus = GetText(liveCondition, "status") == acceptedStatus;
        var hasSameError = GetText(liveCondition, "message") == selection.Error && GetText(liveCondition, "reason") == reason;
        if (hasSameStatus && hasSameError && GetGeneration(liveCondition) == generation)
        {
            return null;
        }

        var previousTransitionTime = hasSameStatus ? GetText(liveCondition, "lastTransitionTime") : null;
        var transitionTime = previousTransitionTime ?? DriftTime.ToText(now);
        var newCondition = CreateAcceptedCondition(acceptedStatus, selection.Error, generation, transitionTime);
        var newBindings = WithoutBinding(bindings, ownBinding);
        newBindings.Add(CreateBinding(prometheus, newCondition));
        return newBindings;
    }

    private static JsonObject CreateAcceptedCondition(string acceptedStatus, string? error, long generation, string transitionTime)
    {
        var condition = new JsonObject
        {
            ["type"] = Accepted,
            ["status"] = acceptedStatus,
            ["observedGeneration"] = generation,
        };
        if (error is not null)
        {
            condition["reason"] = InvalidConfigurationReason;
            condition["message"] = error;
        }

        condition["lastTransitionTime"] = transitionTime;
        return condition;
    }

    private static JsonObject CreateBinding(ClusterKey prometheus, JsonObject condition) =>
        new()
        {
            ["group"] = Group,
            ["resource"] = GetResourceName(prometheus),
            ["name"] = prometheus.Name,
            ["namespace"] = prometheus.Namespace,
            ["conditions"] = new JsonArray(condition),
        };

    private static JsonArray WithoutBinding(JsonArray bindings, JsonNode? ownBinding) =>
        [.. bindings.Where(binding => binding != ownBinding).Select(binding => binding?.DeepClone())];

    private static bool BelongsTo(JsonNode? binding, ClusterKey prometheus) =>
        GetText(binding, "group") == Group
        && GetText(binding, "resource") == GetResourceName(prometheus)
        && GetText(binding, "name") == prometheus.Name
        && GetText(binding, "namespace") == prometheus.Namespace;

    private static string GetResourceName(ClusterKey prometheus) =>
        PrometheusMode.FromKey(prometheus).IsAgent ? "prometheusagents" : "prometheuses";

    private static long? GetGeneration(JsonNode? condition) =>
        condition?["observedGeneration"] is JsonValue value && value.TryGetValue<long>(out var generation) ? generation : null;

    private static string? GetText(JsonNode? node, string field) => (node as JsonObject)?[field]?.ToString();
}
