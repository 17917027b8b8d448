using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Servers.Live;

/// <summary>Looks at replicas: each pod, and what its server says of itself.</summary>
/// <param name="dataFolder">Where the server's container has its data.</param>
public sealed class ReplicaReader(
    KubernetesView view,
    ServingContainer container,
    string dataFolder,
    ServerCertificates certificates,
    TimeProvider time
)
{
    /// <summary>What a server answered to a reload cannot be read again. If it is forgotten, the server is asked once more.</summary>
    private readonly ConcurrentDictionary<string, ReloadError> _refusals = [];

    /// <summary>When a replica was first seen to be ready, or to serve.</summary>
    private readonly ConcurrentDictionary<string, long> _readySince = [];

    private readonly SilentPods _silent = new(time);

    /// <summary>Keeps what a pod's server said against files. Null if it took them.</summary>
    public void Note(string podUid, ReloadError? refusal)
    {
        if (refusal is null)
        {
            _refusals.TryRemove(podUid, out _);
        }
        else
        {
            _refusals[podUid] = refusal;
        }
    }

    /// <param name="filesWrittenAt">When the configuration was last written. Null if there is none.</param>
    /// <param name="ask">Asks a server how it is.</param>
    /// <param name="assume">Says what is assumed of a server that answers inside its pod alone.</param>
    public async Task<ReplicaLive> ReadAsync(
        ServersDesired desired,
        V1Pod pod,
        int ordinal,
        DateTime? filesWrittenAt,
        Func<ServerAddress, Task<ServerLive?>> ask,
        Func<ReplicaLive, ServerLive?> assume,
        CancellationToken cancellationToken
    )
    {
        var replica = Read(desired, pod, ordinal, filesWrittenAt);
        if (!container.CanBeAsked(pod))
        {
            return WithTimeReady(desired, replica with { Server = assume(replica) });
        }

        if (container.AddressOf(pod) is not { } address)
        {
            return replica;
        }

        replica = replica with { Address = await certificates.WithTrustAsync(pod.Metadata.NamespaceProperty, address, cancellationToken) };
        if (replica is not { Running: true, Terminating: false })
        {
            return replica;
        }

        var answer = await ask(replica.Address);
        return WithTimeReady(
            desired,
            replica with
            {
                Server = answer,
                IsOutOfReach = _silent.IsOutOfReach(replica.PodUid, isSilent: replica.Ready && answer is null),
            }
        );
    }

    private ReplicaLive Read(ServersDesired desired, V1Pod pod, int ordinal, DateTime? filesWrittenAt)
    {
        var status = pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == container.Name);
        var isNodeSilent = PodMessages.IsNodeSilent(pod);

        // What containers were last told to be says nothing once nobody hears from their node.
        var ready = status?.Ready == true && !isNodeSilent;
        var unready = ready ? pod.Status?.ContainerStatuses?.FirstOrDefault(other => !other.Ready) : null;
        return new(
            ordinal,
            pod.Metadata.Uid,
            pod.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            Running: status?.State?.Running is not null,
            ready,
            Terminating: pod.Metadata.DeletionTimestamp is not null,
            Address: null
        )
        {
            PodName = desired.OnEachNode ? pod.Metadata.Name : null,
            PodIp = pod.Status?.PodIP,
            Made = pod.Metadata.CreationTimestamp,
            IsPodReady = PodMessages.IsReady(pod),
            IsNodeSilent = isNodeSilent,
            HasBeenReady = false,
            DataInPod = HasDataInPod(pod),
            Arguments = [.. pod.Spec?.Containers?.SelectMany(one => one.Args ?? []) ?? []],
            NotReadyReason = unready is null ? PodMessages.NotReadyReason(pod, status) : ReasonOf(pod, unready),
            StartError = ready ? null : PodMessages.ConfigurationError(status),
            MadeAfterFiles = pod.Metadata.CreationTimestamp > filesWrittenAt,
            Refusal = _refusals.GetValueOrDefault(pod.Metadata.Uid),
        };
    }

    private static string ReasonOf(V1Pod pod, V1ContainerStatus other) =>
        $"container {other.Name}: {PodMessages.NotReadyReason(pod, other) ?? "not ready"}";

    private ReplicaLive WithTimeReady(ServersDesired desired, ReplicaLive replica) =>
        replica with
        {
            HasBeenReady = (replica.Ready || replica.Server is { Ready: true }) && HasBeenReady(desired, replica.PodUid),
        };

    /// <summary>For as long as the document asks for.</summary>
    private bool HasBeenReady(ServersDesired desired, string podUid)
    {
        if (!_readySince.ContainsKey(podUid))
        {
            ForgetGonePods();
        }

        return time.GetElapsedTime(_readySince.GetOrAdd(podUid, _ => time.GetTimestamp()))
            >= TimeSpan.FromSeconds(desired.Spec["minReadySeconds"].WholeNumber ?? 0);
    }

    private void ForgetGonePods()
    {
        var there = view.Pods.Objects.Values.Select(pod => pod.Metadata.Uid).ToHashSet();
        foreach (var gone in _readySince.Keys.Concat(_refusals.Keys).Where(known => !there.Contains(known)))
        {
            _readySince.TryRemove(gone, out _);
            _refusals.TryRemove(gone, out _);
        }
    }

    private bool HasDataInPod(V1Pod pod) =>
        pod
            .Spec?.Containers?.FirstOrDefault(one => one.Name == container.Name)
            ?.VolumeMounts?.FirstOrDefault(mount => mount.MountPath == dataFolder)
            is { } data
        && pod.Spec.Volumes?.FirstOrDefault(volume => volume.Name == data.Name) is { PersistentVolumeClaim: null };
}
