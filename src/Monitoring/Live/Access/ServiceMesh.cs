namespace GitOpsOperator.Monitoring.Live.Access;

/// <summary>
/// A service mesh that intercepts the connections to a pod. Meshes exempt the kubelet's probes, so such a pod can be ready although the
/// mesh rejects the operator.
/// </summary>
public sealed record ServiceMesh(string Name)
{
    public static readonly ServiceMesh Istio = new("Istio");
    public static readonly ServiceMesh Linkerd = new("Linkerd");

    /// <summary>Istio's ambient mode injects no container, and sets this annotation instead.</summary>
    private const string AmbientAnnotation = "ambient.istio.io/redirection";

    private static readonly Dictionary<string, ServiceMesh> ByProxyContainer = new()
    {
        ["istio-proxy"] = Istio,
        ["linkerd-proxy"] = Linkerd,
        ["kuma-sidecar"] = new("Kuma"),
        ["consul-dataplane"] = new("Consul"),
    };

    /// <summary>Returns the mesh of a pod, or null if the pod shows no sign of a known mesh.</summary>
    public static ServiceMesh? Find(V1Pod pod)
    {
        var containers = (pod.Spec?.Containers ?? []).Concat(pod.Spec?.InitContainers ?? []);
        var sidecarMeshes = containers.Select(container => ByProxyContainer.GetValueOrDefault(container.Name)).OfType<ServiceMesh>();
        return pod.GetAnnotation(AmbientAnnotation) == "enabled" ? Istio : sidecarMeshes.FirstOrDefault();
    }
}
