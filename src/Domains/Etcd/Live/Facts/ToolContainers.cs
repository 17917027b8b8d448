using System.Collections.Frozen;
using GitOpsOperator.Reconcile.Pods;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// The container statuses of a snapshot or restore pod, without the containers that an admission webhook injected. A service mesh's proxy
/// never exits, so neither the pod's phase nor a container's position shows how far the work has come.
/// </summary>
internal sealed class ToolContainers(V1Pod pod)
{
    internal static readonly FrozenSet<string> Names = FrozenSet.Create(
        StringComparer.Ordinal,
        "save",
        "fetch",
        "copy",
        "status",
        "check",
        "keys",
        SnapshotLive.RestoringContainer,
        SnapshotLive.ServingContainer,
        SnapshotLive.VerifyingContainer
    );

    private readonly IList<V1ContainerStatus> _allInit = pod.Status?.InitContainerStatuses ?? [];
    private readonly IList<V1ContainerStatus> _allMain = pod.Status?.ContainerStatuses ?? [];

    /// <summary>The operator's init containers, in the order in which they run.</summary>
    public IEnumerable<V1ContainerStatus> InitContainers => _allInit.Where(IsOwn);

    private IEnumerable<V1ContainerStatus> MainContainers => _allMain.Where(IsOwn);

    /// <summary>True if the pod starts no test server and its last command, the restore, has succeeded.</summary>
    public bool HasEndedWithRestore =>
        MainContainers.Any(status => status is { Name: SnapshotLive.RestoringContainer, State.Terminated.ExitCode: 0 });

    /// <summary>True if Kubernetes reports an error that prevents any container from starting, including an injected container.</summary>
    public bool HasStartError => _allInit.Concat(_allMain).Any(EtcdPod.CannotStart);

    public V1ContainerStatus? Find(string name) => _allInit.Concat(_allMain).FirstOrDefault(status => status.Name == name);

    /// <summary>
    /// Returns the container whose exit prevents the pod from finishing its work. An injected init container counts, because the later
    /// containers never start if it fails. An injected sidecar does not count.
    /// </summary>
    public V1ContainerStatus? FindFailed()
    {
        if (Find(SnapshotLive.ServingContainer) is { State.Terminated: not null } server)
        {
            return server;
        }

        var requiredContainers = _allInit.Where(status => !PodContainers.IsNativeSidecar(pod, status)).Concat(MainContainers);
        return requiredContainers.FirstOrDefault(status => status.State?.Terminated is { ExitCode: not 0 });
    }

    public string? FindWaitingReason()
    {
        var ownStatus = new V1PodStatus
        {
            Phase = pod.Status?.Phase,
            InitContainerStatuses = [.. InitContainers],
            ContainerStatuses = [.. MainContainers],
        };
        var reason = EtcdPod.DescribeNotStarted(new V1Pod { Spec = pod.Spec, Status = ownStatus });
        if (reason is null || InitContainers.Concat(MainContainers).Any(EtcdPod.CannotStart))
        {
            return reason;
        }

        if (_allInit.Concat(_allMain).FirstOrDefault(EtcdPod.CannotStart) is { } failedContainer)
        {
            return $"the injected container {failedContainer.Name} cannot start: {failedContainer.State.Waiting.Reason}";
        }

        return _allInit.FirstOrDefault(DelaysLaterContainers) is { } blockingContainer
            ? $"the pod is waiting for the injected init container {blockingContainer.Name}"
            : reason;
    }

    /// <summary>The kubelet waits for an ordinary init container to exit, and for a native sidecar to pass its startup probe.</summary>
    private bool DelaysLaterContainers(V1ContainerStatus status) =>
        status.State?.Running is not null && !(PodContainers.IsNativeSidecar(pod, status) && status.Started == true);

    private static bool IsOwn(V1ContainerStatus status) => Names.Contains(status.Name);
}
