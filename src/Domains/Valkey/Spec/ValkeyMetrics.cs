using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>The redis_exporter sidecar.</summary>
internal sealed record ValkeyMetrics(
    [property: JsonPropertyName("Image")] string Image,
    [property: JsonPropertyName("Resources")] ResourceRequirements Resources
)
{
    private const string DefaultImage = "docker.io/oliver006/redis_exporter:v1.86.0";

    public static ValkeyMetrics? Read(SpecSection spec) =>
        spec.GetSection("metrics") is { } metrics ? new(metrics["image"].Text ?? DefaultImage, ResourcesReader.Read(metrics)) : null;
}
