using System.Collections.Concurrent;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Monitoring.Live.Observing;

/// <summary>Observes replicas by combining each pod's status with the status that its server reports.</summary>
public abstract class ReplicaReader(
    KubernetesView view,
    ServingContainer container,
    string dataFolder,
    ServerCertificates certificates,
    TimeProvider time
) : IServerAccess
{
    /// <summary>
    /// How long a reload error is remembered. The reload is then repeated, because the error may have come from a mounted file that the
    /// kubelet had not updated yet.
    /// </summary>
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The last reload error of each pod. A server returns the error only in its response to the reload request. If the operator loses this
    /// cache, the operator repeats the reload.
    /// </summary>
    private readonly ConcurrentDictionary<string, (ReloadError Error, long At)> _refusalsByPodUid = [];

    /// <summary>The time at which each replica was first observed to be ready or serving.</summary>
    private readonly ConcurrentDictionary<string, long> _readySinceByPodUid = [];

    private readonly UnresponsivePods _unresponsivePods = new(time);

    public ServingContainer Container => container;

    protected KubernetesView View => view;

    protected TimeProvider Time => time;

    public abstract Task<ServerLive?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken);

    public abstract Task<string?> ReloadAndGetErrorAsync(ServerAddress server, CancellationToken cancellationToken);

    public void RecordReloadResult(string podUid, ReloadError? refusal)
    {
        if (refusal is null)
        {
            _refusalsByPodUid.TryRemove(podUid, out _);
        }
        else
        {
            _refusalsByPodUid[podUid] = (refusal, time.GetTimestamp());
        }
    }

    /// <summary>Observes the replicas of one shard in parallel, and returns them in the order of the pods.</summary>
    /// <param name="filesWrittenAt">The time at which the configuration was last written, or null if no configuration exists.</param>
    public virtual Task<ReplicaLive[]> ReadAsync(
        ServersDesired desired,
        IEnumerable<(V1Pod Pod, int Ordinal)> pods,
        DateTime? filesWrittenAt,
        Func<V1Pod, ReplicaLive, ServerLive?> inferStatus,
        CancellationToken cancellationToken
    ) =>
        Task.WhenAll(
            from numberedPod in pods
            let replica = ReadPodStatus(desired, numberedPod.Pod, numberedPod.Ordinal, filesWrittenAt)
            select AddServerStatusAsync(desired, numberedPod.Pod, replica, inferStatus, cancellationToken)
        );

    /// <summary>Queries a server for an observation, which can need more details than <see cref="GetStatusAsync"/> returns.</summary>
    protected virtual Task<ServerLive?> QueryServerAsync(
        ServersDesired desired,
        string podUid,
        ServerAddress address,
        CancellationToken cancellationToken
    ) => GetStatusAsync(address, cancellationToken);

    private async Task<ReplicaLive> AddServerStatusAsync(
        ServersDesired desired,
        V1Pod pod,
        ReplicaLive replica,
        Func<V1Pod, ReplicaLive, ServerLive?> inferStatus,
        CancellationToken cancellationToken
    )
    {
        if (!container.CanBeQueried(pod))
        {
            return TrackWhetherReadyLongEnough(desired, replica with { Server = inferStatus(pod, replica) });
        }

        if (container.FindAddress(pod) is not { } address)
        {
            return replica;
        }

        var trustedAddress = await certificates.WithTrustAsync(pod.Metadata.NamespaceProperty, address, cancellationToken);
        var replicaWithAddress = replica with { Address = trustedAddress };
        if (!replica.Running || replica.Terminating)
        {
            return replicaWithAddress;
        }

        var queriedReplica = await AddResponseOrDenialAsync(desired, replicaWithAddress, trustedAddress, cancellationToken);
        var isUnresponsive = queriedReplica is { Ready: true, Server: null };
        var isUnreachable = _unresponsivePods.RecordResponseAndCheckLastingOutage(replica.PodUid, isUnresponsive);
        return TrackWhetherReadyLongEnough(desired, queriedReplica with { IsUnreachable = isUnreachable });
    }

    private async Task<ReplicaLive> AddResponseOrDenialAsync(
        ServersDesired desired,
        ReplicaLive replica,
        ServerAddress address,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return replica with { Server = await QueryServerAsync(desired, replica.PodUid, address, cancellationToken) };
        }
        catch (AccessDeniedException exception)
        {
            return replica with { DenialStatus = exception.Status };
        }
    }

    private ReplicaLive ReadPodStatus(ServersDesired desired, V1Pod pod, int ordinal, DateTime? filesWrittenAt)
    {
        var serverStatus = pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == container.Name);
        var isNodeUnresponsive = PodMessages.IsNodeUnresponsive(pod);

        // Container statuses are stale if the node is unresponsive.
        var isServerReady = serverStatus is { Ready: true } && !isNodeUnresponsive;
        var unreadyContainer = isServerReady ? FindUnreadyContainer(pod) : null;
        var notReadyReason = unreadyContainer is null
            ? PodMessages.FindNotReadyReason(pod, serverStatus)
            : DescribeUnreadyContainer(pod, unreadyContainer);
        var startError = isServerReady ? null : PodMessages.FindConfigurationError(serverStatus);
        var containers = pod.Spec?.Containers ?? [];
        return new(
            ordinal,
            pod.Metadata.Uid,
            pod.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            Running: serverStatus?.State?.Running is not null,
            Ready: isServerReady,
            Terminating: pod.Metadata.DeletionTimestamp is not null,
            Address: null
        )
        {
            PodName = desired.OnEachNode ? pod.Metadata.Name : null,
            PodIp = pod.Status?.PodIP,
            LastCrash = Crash.FindLast(pod, serverStatus),
            CreatedAt = pod.Metadata.CreationTimestamp,
            IsPodReady = PodMessages.IsReady(pod),
            IsNodeUnresponsive = isNodeUnresponsive,
            IsFailing = FailingPods.IsFailing(pod, container.Name, time.GetUtcNow().UtcDateTime),
            HasNeverStarted = !isNodeUnresponsive && HasNeverStarted(serverStatus),
            HasBeenReady = false,
            DataInPod = HasDataInPod(pod),
            Arguments = [.. containers.SelectMany(podContainer => podContainer.Args ?? [])],
            NotReadyReason = notReadyReason,
            StartError = startError,
            CreatedAfterFiles = pod.Metadata.CreationTimestamp > filesWrittenAt,
            Refusal = FindRecentRefusal(pod.Metadata.Uid),
        };
    }

    private ReloadError? FindRecentRefusal(string podUid) =>
        _refusalsByPodUid.TryGetValue(podUid, out var refusal) && time.GetElapsedTime(refusal.At) < RefusalLifetime ? refusal.Error : null;

    /// <summary>The kubelet reports a waiting container of a deleted pod as terminated with an unknown status.</summary>
    private static bool HasNeverStarted(V1ContainerStatus? status)
    {
        if (status is null)
        {
            return true;
        }

        var isFirstAttempt = status.RestartCount == 0 && status.LastState?.Terminated is null;
        var isWaiting = status.State is { Waiting: not null } or { Terminated.Reason: "ContainerStatusUnknown" };
        return isFirstAttempt && isWaiting;
    }

    /// <summary>Returns a container that keeps the pod from being ready. Native sidecars count toward a pod's readiness.</summary>
    private static V1ContainerStatus? FindUnreadyContainer(V1Pod pod) =>
        (pod.Status.InitContainerStatuses ?? [])
            .Where(status => PodContainers.IsNativeSidecar(pod, status))
            .Concat(pod.Status.ContainerStatuses)
            .FirstOrDefault(status => !status.Ready);

    private static string DescribeUnreadyContainer(V1Pod pod, V1ContainerStatus status) =>
        $"container {status.Name}: {PodMessages.FindNotReadyReason(pod, status) ?? "not ready"}";

    private ReplicaLive TrackWhetherReadyLongEnough(ServersDesired desired, ReplicaLive replica)
    {
        var isReadyOrServing = replica.Ready || replica.Server is { Ready: true };
        if (!isReadyOrServing)
        {
            return replica with { HasBeenReady = false };
        }

        var readySince = GetOrRecordReadyTimestamp(replica.PodUid);
        var minReadyTime = TimeSpan.FromSeconds(desired.Spec["minReadySeconds"].WholeNumber ?? 0);
        return replica with { HasBeenReady = time.GetElapsedTime(readySince) >= minReadyTime };
    }

    private long GetOrRecordReadyTimestamp(string podUid)
    {
        if (!_readySinceByPodUid.ContainsKey(podUid))
        {
            ForgetDeletedPods();
        }

        return _readySinceByPodUid.GetOrAdd(podUid, _ => time.GetTimestamp());
    }

    private void ForgetDeletedPods()
    {
        var liveUids = view.Pods.Objects.Values.Select(pod => pod.Metadata.Uid).ToHashSet();
        foreach (var deletedUid in _readySinceByPodUid.Keys.Concat(_refusalsByPodUid.Keys).Where(uid => !liveUids.Contains(uid)))
        {
            _readySinceByPodUid.TryRemove(deletedUid, out _);
            _refusalsByPodUid.TryRemove(deletedUid, out _);
        }
    }

    private bool HasDataInPod(V1Pod pod)
    {
        var serverContainer = pod.Spec?.Containers?.FirstOrDefault(candidate => candidate.Name == container.Name);
        var dataMount = serverContainer?.VolumeMounts?.FirstOrDefault(mount => mount.MountPath == dataFolder);
        if (dataMount is null)
        {
            return false;
        }

        var dataVolume = pod.Spec?.Volumes?.FirstOrDefault(volume => volume.Name == dataMount.Name);
        return dataVolume is { PersistentVolumeClaim: null };
    }
}
