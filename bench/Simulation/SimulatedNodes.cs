using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Controllers.StatefulSets;
using GitOpsOperator.Sandbox.Node;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Bench.Simulation;

/// <summary>
/// Acts as the StatefulSet controller, the scheduler and the kubelets. Each new StatefulSet gets a PVC and a pod, and its simulated member
/// starts as soon as the pod's ConfigMap and Secret exist. Members never stop.
/// </summary>
internal sealed class SimulatedNodes(Store store, SimulatedMembers members)
{
    private static readonly ResourceKind Nodes = Kinds.Find("", "v1", "nodes")!;
    private static readonly ResourceKind Claims = Kinds.Find("", "v1", "persistentvolumeclaims")!;
    private static readonly ResourceKind ConfigMaps = Kinds.Find("", "v1", "configmaps")!;
    private static readonly ResourceKind Secrets = Kinds.Find("", "v1", "secrets")!;

    private readonly Writes _writes = new(store, TimeProvider.System);

    /// <summary>The pods that have not started yet, by namespace.</summary>
    private readonly Dictionary<string, List<V1Pod>> _pending = new(StringComparer.Ordinal);
    private int _scheduled;

    public async Task RunAsync()
    {
        using var changes = store.Subscribe(null, null, store.Revision);
        foreach (var name in NodeOptions.Names)
        {
            Create(Nodes, new V1Node { Metadata = new() { Name = name } });
            SetStatus(Nodes, new() { Name = name }, new V1NodeStatus { Conditions = [new() { Type = "Ready", Status = "True" }] });
        }

        await foreach (var change in changes.Changes.ReadAllAsync())
        {
            if (change.Previous is not null)
            {
                continue;
            }

            if (change.Object.Kind == Kinds.StatefulSet)
            {
                Schedule(Read<V1StatefulSet>(change.Object));
            }

            _pending.GetValueOrDefault(change.Object.Namespace)?.RemoveAll(TryStart);
        }

        throw new InvalidOperationException("The simulated nodes fell too far behind the API server");
    }

    private static T Read<T>(StoredObject stored) => KubernetesJson.Deserialize<T>(Encoding.UTF8.GetString(stored.Json));

    private static JsonNode ToNode(object value) => JsonNode.Parse(KubernetesJson.Serialize(value))!;

    private void Schedule(V1StatefulSet set)
    {
        var claim = SetPod.RenderClaim(set, set.Spec.VolumeClaimTemplates.Single(), ordinal: 0);
        Create(Claims, claim);
        SetStatus(Claims, claim.Metadata, new V1PersistentVolumeClaimStatus { Phase = "Bound", Capacity = claim.Spec.Resources.Requests });

        var pod = SetPod.Render(set, ordinal: 0, TemplateRevision.Of(set));
        pod.Spec.NodeName = NodeOptions.Names[_scheduled++ % NodeOptions.Names.Count];
        Create(Kinds.Pod, pod);
        SetPodStatus(pod, new() { Waiting = new() { Reason = "ContainerCreating" } });
        _pending.TryAdd(pod.Namespace(), []);
        _pending[pod.Namespace()].Add(pod);
    }

    private bool TryStart(V1Pod pod)
    {
        var container = pod.Spec.Containers.Single();
        var secretName = pod
            .Spec.Volumes.SelectMany(volume => volume.Projected?.Sources ?? [])
            .Single(source => source.Secret is not null)
            .Secret.Name;
        if (
            store.Get(ConfigMaps, pod.Namespace(), container.EnvFrom.Single().ConfigMapRef.Name) is null
            || store.Get(Secrets, pod.Namespace(), secretName) is not { } secret
        )
        {
            return false;
        }

        var files = Read<V1Secret>(secret).Data;
        var certificate = X509Certificate2.CreateFromPem(
            Encoding.UTF8.GetString(files["tls.crt"]),
            Encoding.UTF8.GetString(files["tls.key"])
        );
        members.Start(
            container.Args.Select(flag => flag.TrimStart('-').Split('=', 2)).ToDictionary(flag => flag[0], flag => flag[^1]),
            container.Image.Split(":v")[^1],
            SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true)
        );
        SetPodStatus(pod, new() { Running = new() { StartedAt = TimeProvider.System.GetUtcNow().UtcDateTime } });
        return true;
    }

    private void SetPodStatus(V1Pod pod, V1ContainerState state)
    {
        var container = new V1ContainerStatus
        {
            Name = pod.Spec.Containers[0].Name,
            Image = pod.Spec.Containers[0].Image,
            ImageID = pod.Spec.Containers[0].Image,
            ContainerID = $"simulated://{Guid.NewGuid():N}",
            Ready = state.Running is not null,
            Started = state.Running is not null,
            State = state,
        };
        var status = new PodStatus(new() { Directory = "", Binaries = "" }, TimeProvider.System);
        SetStatus(Kinds.Pod, pod.Metadata, status.Build(pod, new("", IPAddress.Loopback), initialized: true, [], [container]));
    }

    private void Create(ResourceKind kind, IKubernetesObject<V1ObjectMeta> item) =>
        _writes.Create(kind, item.Namespace() ?? "", ToNode(item), new("kube-controller-manager"));

    private void SetStatus(ResourceKind kind, V1ObjectMeta metadata, object status) =>
        _writes.Patch(
            kind,
            metadata.NamespaceProperty ?? "",
            metadata.Name,
            current =>
            {
                current["status"] = ToNode(status);
                return current;
            },
            new("kubelet", "status")
        );
}
