using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Builds patches for drift that server-side apply cannot correct. For example, if a user changes a port's number or protocol, server-side
/// apply treats the port as a different list item. Applying the object would then add a second port with the same name, and the API server
/// would reject the request. This class has no side effects.
/// </summary>
public static class ApplyPreparation
{
    private static readonly string[] ContainerLists = ["containers", "initContainers"];

    /// <summary>Returns the JSON patch to send before applying the object, or null if no patch is needed.</summary>
    public static JsonArray? BuildPatch<T>(T rendered, T live)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var git = ObjectDrift.ToJson(rendered)["spec"];
        var liveSpec = ObjectDrift.ToJson(live)["spec"];
        JsonNode[] steps =
        [
            .. BuildPortSteps("/spec/ports", git?["ports"], liveSpec?["ports"]),
            .. ContainerLists.SelectMany(list => BuildContainerPortSteps(list, git, liveSpec)),
            .. rendered is V1Service ? BuildSelectorSteps(git?["selector"], liveSpec?["selector"]) : [],
            .. (rendered, live) is (V1Service service, V1Service liveService) ? BuildLoadBalancerSteps(service, liveService) : [],
        ];
        return steps.Length == 0 ? null : new JsonArray(steps);
    }

    private static IEnumerable<JsonNode> BuildContainerPortSteps(string list, JsonNode? git, JsonNode? live)
    {
        var containers = live?["template"]?["spec"]?[list] as JsonArray ?? [];
        foreach (var (index, container) in containers.Index())
        {
            var gitContainer = FindByName(git?["template"]?["spec"]?[list], GetText(container, "name"));
            foreach (var step in BuildPortSteps($"/spec/template/spec/{list}/{index}/ports", gitContainer?["ports"], container?["ports"]))
            {
                yield return step;
            }
        }
    }

    /// <summary>Replaces each live port that has the same name as a rendered port but a different number or protocol.</summary>
    private static IEnumerable<JsonNode> BuildPortSteps(string pointer, JsonNode? git, JsonNode? live)
    {
        foreach (var (index, port) in (live as JsonArray ?? []).Index())
        {
            if (GetText(port, "name") is { } name && FindByName(git, name) is { } gitPort && GetPortKey(gitPort) != GetPortKey(port))
            {
                yield return CreateStep("test", $"{pointer}/{index}/name", name);
                yield return CreateStep("replace", $"{pointer}/{index}", gitPort.DeepClone());
            }
        }
    }

    /// <summary>
    /// Removes labels that a user added to a Service's selector. On older API servers, server-side apply would keep these labels, because
    /// it merges the selector label by label.
    /// </summary>
    private static IEnumerable<JsonNode> BuildSelectorSteps(JsonNode? git, JsonNode? live) =>
        (live as JsonObject ?? [])
            .Where(label => git?[label.Key] is null)
            .Select(label => CreateStep("remove", $"/spec/selector/{Escape(label.Key)}", null));

    /// <summary>
    /// Kubernetes rejects another type while a Service has source ranges. One patch changes both, so that no load balancer is left open.
    /// </summary>
    private static JsonNode[] BuildLoadBalancerSteps(V1Service git, V1Service live)
    {
        const string Annotation = "service.beta.kubernetes.io/load-balancer-source-ranges";
        string[] ranges =
        [
            .. live.Spec?.LoadBalancerSourceRanges is null ? [] : (string[])["/spec/loadBalancerSourceRanges"],
            .. live.GetAnnotation(Annotation) is null ? [] : (string[])[$"/metadata/annotations/{Escape(Annotation)}"],
        ];
        return ranges.Length == 0 || git.Spec.Type == "LoadBalancer"
            ? []
            :
            [
                CreateStep("replace", "/spec/type", git.Spec.Type ?? "ClusterIP"),
                .. ranges.Select(path => CreateStep("remove", path, null)),
            ];
    }

    private static JsonObject CreateStep(string operation, string pointer, JsonNode? value)
    {
        var step = new JsonObject { ["op"] = operation, ["path"] = pointer };
        if (value is not null)
        {
            step["value"] = value;
        }

        return step;
    }

    private static (string?, string) GetPortKey(JsonNode? port) =>
        (GetText(port, "port") ?? GetText(port, "containerPort"), GetText(port, "protocol") ?? "TCP");

    private static JsonNode? FindByName(JsonNode? list, string? name) =>
        (list as JsonArray)?.FirstOrDefault(item => GetText(item, "name") == name);

    private static string? GetText(JsonNode? item, string field) => item?[field]?.ToString();

    private static string Escape(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);
}
