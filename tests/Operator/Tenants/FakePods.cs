using System.Collections.Concurrent;
using System.Net.Sockets;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>Replaces the kubelet in tests. The API server forwards pod ports to servers that the test runs.</summary>
internal sealed class FakePods(Kubernetes client) : IContainers
{
    private readonly ConcurrentDictionary<(string Namespace, string Name), Pod> _pods = [];
    private int _addresses;

    /// <summary>Creates a ready pod and its PVCs for a StatefulSet.</summary>
    /// <param name="port">The local port to which all of the pod's ports are forwarded.</param>
    public async Task<Pod> RunAsync(string @namespace, string setName, int ordinal, int port)
    {
        var token = TestContext.Current.CancellationToken;
        var set = await client.AppsV1.ReadNamespacedStatefulSetAsync(setName, @namespace, cancellationToken: token);
        var name = $"{setName}-{ordinal}";
        foreach (var claim in set.Spec.VolumeClaimTemplates ?? [])
        {
            var volume = claim.Metadata.Name;
            claim.Metadata.Name = $"{volume}-{name}";
            await client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(claim, @namespace, cancellationToken: token);
            set.Spec.Template.Spec.Volumes =
            [
                .. set.Spec.Template.Spec.Volumes ?? [],
                new()
                {
                    Name = volume,
                    PersistentVolumeClaim = new() { ClaimName = claim.Metadata.Name },
                },
            ];
        }

        var running = _pods[(@namespace, name)] = new(port);
        var pod = new V1Pod { Metadata = set.Spec.Template.Metadata, Spec = set.Spec.Template.Spec };
        pod.Metadata.Name = name;
        await client.CoreV1.CreateNamespacedPodAsync(pod, @namespace, cancellationToken: token);
        var ready = new V1Patch(KubernetesJson.Serialize(new V1Pod { Status = Ready(pod) }), V1Patch.PatchType.MergePatch);
        await client.CoreV1.PatchNamespacedPodStatusAsync(ready, name, @namespace, cancellationToken: token);
        return running;
    }

    public void CheckRuns(string @namespace, string pod)
    {
        if (!_pods.ContainsKey((@namespace, pod)))
        {
            throw ApiException.BadRequest($"pod {@namespace}/{pod} does not run");
        }
    }

    public async Task<Socket> ConnectAsync(string @namespace, string pod, int port, CancellationToken cancellationToken)
    {
        var running = _pods[(@namespace, pod)];
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, running.Port, cancellationToken);
        running.Connections.Enqueue(socket);
        return socket;
    }

    public IContainerShell Find(string @namespace, string pod, string? container) => throw ApiException.NotImplemented("exec");

    public ContainerRun Run(string @namespace, string pod, string? container, bool previous) => throw ApiException.NotImplemented("logs");

    private V1PodStatus Ready(V1Pod pod) =>
        new()
        {
            Phase = "Running",
            PodIP = $"127.0.1.{++_addresses}",
            Conditions = [new() { Type = "Ready", Status = "True" }],
            ContainerStatuses =
            [
                .. pod.Spec.Containers.Select(container => new V1ContainerStatus
                {
                    Name = container.Name,
                    Image = container.Image,
                    Ready = true,
                    State = new() { Running = new() },
                }),
            ],
        };

    public sealed record Pod(int Port)
    {
        /// <summary>All connections to the pod, oldest first. A socket is closed after the operator disconnects.</summary>
        public ConcurrentQueue<Socket> Connections { get; } = [];
    }
}
