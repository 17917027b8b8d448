using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Pods;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Pods;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Observing;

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
    private readonly ConcurrentDictionary<string, (ReloadError Error, long At)> _refusals = [];

    /// <summary>The time at which each replica was first observed to be ready or serving.</summary>
    private readonly ConcurrentDictionary<string, long> _readySince = [];

    private readonly UnresponsivePods _unresponsive = new(time);

    public ServingContainer Container => container;

    protected KubernetesView View => view;

    protected TimeProvider Time => time;

    public abstract Task<ServerLive?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken);

    public abstract Task<string?> ReloadAsync(ServerAddress server, CancellationToken cancellationToken);

    public void RecordReloadResult(string podUid, ReloadError? refusal)
    {
        if (refusal is null)
        {
            _refusals.TryRemove(podUid, out _);
        }
        else
        {
            _refusals[podUid] = (refusal, time.GetTimestamp());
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
            from entry in pods
            let replica = ReadPodStatus(desired, entry.Pod, entry.Ordinal, filesWrittenAt)
            select AddStatusAsync(desired, entry.Pod, replica, inferStatus, cancellationToken)
        );

    /// <summary>Queries a server for an observation, which can need more details than <see cref="GetStatusAsync"/> returns.</summary>
    protected virtual Task<ServerLive?> QueryServerAsync(
        ServersDesired desired,
        string podUid,
        ServerAddress address,
        CancellationToken cancellationToken
    ) => GetStatusAsync(address, cancellationToken);

    private async Task<ReplicaLive> AddStatusAsync(
        ServersDesired desired,
        V1Pod pod,
        ReplicaLive replica,
        Func<V1Pod, ReplicaLive, ServerLive?> inferStatus,
        CancellationToken cancellationToken
    )
    {
        if (!container.CanBeQueried(pod))
        {
            return WithTimeReady(desired, replica with { Server = inferStatus(pod, replica) });
        }

        if (container.FindAddress(pod) is not { } address)
        {
            return replica;
        }

        replica = replica with { Address = await certificates.WithTrustAsync(pod.Metadata.NamespaceProperty, address, cancellationToken) };
        if (replica is not { Running: true, Terminating: false })
        {
            return replica;
        }

        try
        {
            replica = replica with { Server = await QueryServerAsync(desired, replica.PodUid, replica.Address, cancellationToken) };
        }
        catch (AccessDeniedException exception)
        {
            replica = replica with { DenialStatus = exception.Status };
        }

        var isUnresponsive = replica is { Ready: true, Server: null };
        var isUnreachable = _unresponsive.RecordAndCheckUnreachable(replica.PodUid, isUnresponsive);
        return WithTimeReady(desired, replica with { IsUnreachable = isUnreachable });
    }

    private ReplicaLive ReadPodStatus(ServersDesired desired, V1Pod pod, int ordinal, DateTime? filesWrittenAt)
    {
        var status = pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == container.Name);
        var isNodeUnresponsive = PodMessages.IsNodeUnresponsive(pod);

        // Container statuses are stale if the node is unresponsive.
        var ready = status?.Ready == true && !isNodeUnresponsive;
        var unreadyContainer = ready ? FindUnreadyContainer(pod) : null;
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
            CreatedAt = pod.Metadata.CreationTimestamp,
            IsPodReady = PodMessages.IsReady(pod),
            IsNodeUnresponsive = isNodeUnresponsive,
            IsFailing = FailingPods.IsFailing(pod, container.Name, time.GetUtcNow().UtcDateTime),
            HasNeverStarted = !isNodeUnresponsive && HasNeverStarted(status),
            HasBeenReady = false,
            DataInPod = HasDataInPod(pod),
            Arguments = [.. pod.Spec?.Containers?.SelectMany(candidate => candidate.Args ?? []) ?? []],
            NotReadyReason = unreadyContainer is null
                ? PodMessages.FindNotReadyReason(pod, status)
                : DescribeUnready(pod, unreadyContainer),
            StartError = ready ? null : PodMessages.FindConfigurationError(status),
            CreatedAfterFiles = pod.Metadata.CreationTimestamp > filesWrittenAt,
            Refusal = FindRecentRefusal(pod.Metadata.Uid),
        };
    }

    private ReloadError? FindRecentRefusal(string podUid) =>
        _refusals.TryGetValue(podUid, out var refusal) && time.GetElapsedTime(refusal.At) < RefusalLifetime ? refusal.Error : null;

    /// <summary>The kubelet reports a waiting container of a deleted pod as terminated with an unknown status.</summary>
    private static bool HasNeverStarted(V1ContainerStatus? status)
    {
        var isFirstAttempt = status is { RestartCount: 0, LastState: null or { Terminated: null } };
        var isWaiting = status?.State is { Waiting: not null } or { Terminated.Reason: "ContainerStatusUnknown" };
        return status is null || (isFirstAttempt && isWaiting);
    }

    /// <summary>Returns a container that keeps the pod from being ready. Native sidecars count toward a pod's readiness.</summary>
    private static V1ContainerStatus? FindUnreadyContainer(V1Pod pod) =>
        (pod.Status.InitContainerStatuses ?? [])
            .Where(status => PodContainers.IsNativeSidecar(pod, status))
            .Concat(pod.Status.ContainerStatuses)
            .FirstOrDefault(status => !status.Ready);

    private static string DescribeUnready(V1Pod pod, V1ContainerStatus status) =>
        $"container {status.Name}: {PodMessages.FindNotReadyReason(pod, status) ?? "not ready"}";

    private ReplicaLive WithTimeReady(ServersDesired desired, ReplicaLive replica) =>
        replica with
        {
            HasBeenReady = (replica.Ready || replica.Server is { Ready: true }) && RecordReadyAndCheckMinTime(desired, replica.PodUid),
        };

    private bool RecordReadyAndCheckMinTime(ServersDesired desired, string podUid)
    {
        if (!_readySince.ContainsKey(podUid))
        {
            RemoveDeletedPods();
        }

        var readySince = _readySince.GetOrAdd(podUid, _ => time.GetTimestamp());
        return time.GetElapsedTime(readySince) >= TimeSpan.FromSeconds(desired.Spec["minReadySeconds"].WholeNumber ?? 0);
    }

    private void RemoveDeletedPods()
    {
        var liveUids = view.Pods.Objects.Values.Select(pod => pod.Metadata.Uid).ToHashSet();
        foreach (var deletedUid in _readySince.Keys.Concat(_refusals.Keys).Where(uid => !liveUids.Contains(uid)))
        {
            _readySince.TryRemove(deletedUid, out _);
            _refusals.TryRemove(deletedUid, out _);
        }
    }

    private bool HasDataInPod(V1Pod pod)
    {
        var server = pod.Spec?.Containers?.FirstOrDefault(candidate => candidate.Name == container.Name);
        return server?.VolumeMounts?.FirstOrDefault(mount => mount.MountPath == dataFolder) is { } dataMount
            && pod.Spec?.Volumes?.FirstOrDefault(volume => volume.Name == dataMount.Name) is { PersistentVolumeClaim: null };
    }
}
