using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>
/// Builds a merge patch that replaces a pod's entire status. Missing fields are set to null, so that the server removes them.
/// </summary>
internal static class StatusPatch
{
    private static readonly string[] Fields =
    [
        "phase",
        "hostIP",
        "podIP",
        "podIPs",
        "startTime",
        "qosClass",
        "initContainerStatuses",
        "containerStatuses",
        "conditions",
    ];

    public static JsonObject Of(V1PodStatus status)
    {
        var json = JsonNode.Parse(KubernetesJson.Serialize(status))!.AsObject();
        foreach (var field in Fields.Where(field => !json.ContainsKey(field)))
        {
            json[field] = null;
        }

        return new JsonObject { ["status"] = json };
    }
}
