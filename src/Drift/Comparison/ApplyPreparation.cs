namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Builds patches for drift that server-side apply cannot correct. For example, if a user changes a port's number or protocol, server-side
/// apply treats the port as a different list item. Applying the object would then add a second port with the same name, and the API server
/// would reject the request. This class has no side effects.
/// </summary>
public static class ApplyPreparation
{
    private static readonly string[] ContainerListNames = ["containers", "initContainers"];

    /// <summary>Returns the JSON patch to send before applying the object, or null if no patch is needed.</summary>
    public static JsonArray? BuildPortAndServicePatch<T>(T rendered, T live)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var gitSpec = ObjectDrift.ToJson(rendered)["spec"];
        var liveSpec = ObjectDrift.ToJson(live)["spec"];
        List<JsonNode> operations = [.. BuildPortReplacements("/spec/ports", gitSpec?["ports"], liveSpec?["ports"])];
        foreach (var listName in ContainerListNames)
        {
            operations.AddRange(BuildContainerPortReplacements(listName, gitSpec, liveSpec));
        }

        if (rendered is V1Service)
        {
            operations.AddRange(BuildSelectorLabelRemovals(gitSpec?["selector"], liveSpec?["selector"]));
        }

        if (rendered is V1Service gitService && live is V1Service liveService)
        {
            operations.AddRange(BuildLoadBalancerRemovalOperations(gitService, liveService));
        }

        return operations.Count == 0 ? null : new JsonArray([.. operations]);
    }

    private static IEnumerable<JsonNode> BuildContainerPortReplacements(string listName, JsonNode? gitSpec, JsonNode? liveSpec)
    {
        var liveContainers = liveSpec?["template"]?["spec"]?[listName] as JsonArray ?? [];
        foreach (var (index, liveContainer) in liveContainers.Index())
        {
            var gitContainers = gitSpec?["template"]?["spec"]?[listName];
            var gitContainer = FindByName(gitContainers, GetText(liveContainer, "name"));
            var portsPointer = $"/spec/template/spec/{listName}/{index}/ports";
            foreach (var operation in BuildPortReplacements(portsPointer, gitContainer?["ports"], liveContainer?["ports"]))
            {
                yield return operation;
            }
        }
    }

    /// <summary>Replaces each live port that has the same name as a rendered port but a different number or protocol.</summary>
    private static IEnumerable<JsonNode> BuildPortReplacements(string portsPointer, JsonNode? gitPorts, JsonNode? livePorts)
    {
        foreach (var (index, livePort) in (livePorts as JsonArray ?? []).Index())
        {
            var portName = GetText(livePort, "name");
            var gitPort = portName is null ? null : FindByName(gitPorts, portName);
            if (gitPort is not null && GetPortKey(gitPort) != GetPortKey(livePort))
            {
                yield return CreatePatchOperation("test", $"{portsPointer}/{index}/name", portName);
                yield return CreatePatchOperation("replace", $"{portsPointer}/{index}", gitPort.DeepClone());
            }
        }
    }

    /// <summary>
    /// Removes labels that a user added to a Service's selector. On older API servers, server-side apply would keep these labels, because
    /// it merges the selector label by label.
    /// </summary>
    private static IEnumerable<JsonNode> BuildSelectorLabelRemovals(JsonNode? gitSelector, JsonNode? liveSelector)
    {
        var liveLabels = liveSelector as JsonObject ?? [];
        var addedLabels = liveLabels.Where(label => gitSelector?[label.Key] is null);
        return addedLabels.Select(label => CreatePatchOperation("remove", $"/spec/selector/{EscapeJsonPointer(label.Key)}", value: null));
    }

    /// <summary>
    /// Kubernetes rejects another type while a Service has source ranges. One patch changes both, so that no load balancer is left open.
    /// </summary>
    private static JsonNode[] BuildLoadBalancerRemovalOperations(V1Service git, V1Service live)
    {
        const string SourceRangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges";
        var removals = new List<JsonNode>();
        if (live.Spec?.LoadBalancerSourceRanges is not null)
        {
            removals.Add(CreatePatchOperation("remove", "/spec/loadBalancerSourceRanges", value: null));
        }

        if (live.GetAnnotation(SourceRangesAnnotation) is not null)
        {
            removals.Add(CreatePatchOperation("remove", $"/metadata/annotations/{EscapeJsonPointer(SourceRangesAnnotation)}", value: null));
        }

        if (removals.Count == 0 || git.Spec.Type == "LoadBalancer")
        {
            return [];
        }

        return [CreatePatchOperation("replace", "/spec/type", git.Spec.Type ?? "ClusterIP"), .. removals];
    }

    private static JsonObject CreatePatchOperation(string operationType, string pointer, JsonNode? value)
    {
        var operation = new JsonObject { ["op"] = operationType, ["path"] = pointer };
        if (value is not null)
        {
            operation["value"] = value;
        }

        return operation;
    }

    private static PortKey GetPortKey(JsonNode? port) =>
        new(GetText(port, "port") ?? GetText(port, "containerPort"), GetText(port, "protocol") ?? "TCP");

    private static JsonNode? FindByName(JsonNode? list, string? name) =>
        (list as JsonArray)?.FirstOrDefault(item => GetText(item, "name") == name);

    private static string? GetText(JsonNode? item, string field) => item?[field]?.ToString();

    private static string EscapeJsonPointer(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);

    private readonly record struct PortKey(string? Number, string Protocol);
}
