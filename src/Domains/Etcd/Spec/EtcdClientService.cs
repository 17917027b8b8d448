using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The settings of the Service that clients connect to.</summary>
/// <param name="Type">The Service type: ClusterIP, NodePort or LoadBalancer.</param>
/// <param name="Annotations">The Service's annotations as a JSON object, for example to configure a cloud load balancer.</param>
public sealed record EtcdClientService(
    [property: JsonPropertyName("Type")] string Type,
    [property: JsonPropertyName("Annotations")] string Annotations
)
{
    public const string DefaultType = "ClusterIP";

    public static readonly EtcdClientService Default = new(DefaultType, PodSettings.EmptyJson);
}
