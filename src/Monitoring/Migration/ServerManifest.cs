using System.Text.Json.Nodes;

namespace GitOpsOperator.Monitoring.Migration;

internal static class ServerManifest
{
    /// <summary>The labels that describe the Helm release. They would be wrong on a manifest that Helm does not manage.</summary>
    private static readonly string[] ReleaseLabels =
    [
        "app.kubernetes.io/managed-by",
        "app.kubernetes.io/instance",
        "app.kubernetes.io/version",
        "chart",
        "heritage",
    ];

    /// <summary>The prefixes of the keys that deployment tools add. kubectl's annotation contains a copy of the whole object.</summary>
    private static readonly string[] ToolPrefixes =
    [
        "meta.helm.sh/",
        "helm.sh/",
        "kubectl.kubernetes.io/",
        "argocd.argoproj.io/",
        "helm.toolkit.fluxcd.io/",
    ];

#pragma warning disable CA1308 // File names are lowercase.
    public static string GetFileName(ReleaseObject server) => $"{server.Kind.ToLowerInvariant()}-{server.Name}.yaml";
#pragma warning restore CA1308

    /// <param name="approval">The approval digest to add, or null.</param>
    public static string RenderYaml(StackRelease release, ReleaseObject server, string? approval)
    {
        var manifest = new JsonObject
        {
            ["apiVersion"] = server.ApiVersion,
            ["kind"] = server.Kind,
            ["metadata"] = RenderMetadata(release, server, approval),
        };
        if (!release.FollowsChart)
        {
            manifest["spec"] = RenderManifestSpec(release, server);
        }

        return YamlOutput.Serialize(
            "GitOps Operator reads this manifest from Git. Do not apply it with kubectl, Flux or Argo CD, because it would overwrite\n"
                + "the paused object that belongs to the Helm release.",
            manifest
        );
    }

    private static JsonObject RenderMetadata(StackRelease release, ReleaseObject server, string? approval)
    {
        var metadata = new JsonObject { ["name"] = server.Name, ["namespace"] = server.Namespace };
        var labels = CopyUserMetadata(server.Metadata["labels"], ReleaseLabels);
        if (labels.Count > 0)
        {
            metadata["labels"] = labels;
        }

        var annotations = RenderAnnotations(release, server, approval);
        if (annotations.Count > 0)
        {
            metadata["annotations"] = annotations;
        }

        return metadata;
    }

    private static JsonObject RenderAnnotations(StackRelease release, ReleaseObject server, string? approval)
    {
        var annotations = CopyUserMetadata(server.Metadata["annotations"], []);
        if (release.FollowsChart)
        {
            annotations[ClusterManifest.SpecFromAnnotation] = "Cluster";
        }

        if (approval is not null)
        {
            annotations[ClusterManifest.ApprovalAnnotation] = approval;
        }

        // The chart removes prometheus-operator's ServiceMonitor together with its Deployment. Both have the same name.
        if (server.Kind != ReleaseObject.Alertmanager && release is { RemovesOperator: true, Operator: { } deployment })
        {
            annotations[TakeoverComparison.RemoveJobsAnnotation] = $"serviceMonitor/{deployment.Namespace}/{deployment.Name}/0";
        }

        return annotations;
    }

    private static JsonObject RenderManifestSpec(StackRelease release, ReleaseObject server)
    {
        var spec = server.Spec.IsMapping ? JsonNode.Parse(server.Spec.ToString())!.AsObject() : [];
        spec.Remove("paused");

        if (release.FindDefaultThanosImage(server) is { } image)
        {
            spec["thanos"]!["image"] = image;
        }

        return spec;
    }

    private static JsonObject CopyUserMetadata(SpecNode mapping, string[] excludedKeys)
    {
        var copy = new JsonObject();
        foreach (var (key, value) in mapping.Fields)
        {
            var isFromTool = ToolPrefixes.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal));
            if (!excludedKeys.Contains(key) && !isFromTool)
            {
                copy.Add(key, value.ScalarText ?? "");
            }
        }

        return copy;
    }
}
