using System.Collections.Frozen;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Domains.Etcd.Live.Facts;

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
        SnapshotLive.DeletingContainer,
        SnapshotLive.ServingContainer,
        SnapshotLive.VerifyingContainer
    );

    private readonly IList<V1ContainerStatus> _allInitStatuses = pod.Status?.InitContainerStatuses ?? [];
    private readonly IList<V1ContainerStatus> _allMainStatuses = pod.Status?.ContainerStatuses ?? [];

    /// <summary>The operator's init containers, in the order in which they run.</summary>
    public IEnumerable<V1ContainerStatus> InitContainers => _allInitStatuses.Where(IsOperatorContainer);

    private IEnumerable<V1ContainerStatus> MainContainers => _allMainStatuses.Where(IsOperatorContainer);

    /// <summary>True if the pod starts no test server and its last command, a restore or a deletion, has succeeded.</summary>
    public bool HasEndedWithoutTestServer =>
        MainContainers.Any(status =>
            status is { Name: SnapshotLive.RestoringContainer or SnapshotLive.DeletingContainer, State.Terminated.ExitCode: 0 }
        );

    /// <summary>True if Kubernetes reports an error that prevents any container from starting, including an injected container.</summary>
    public bool HasStartError => _allInitStatuses.Concat(_allMainStatuses).Any(EtcdPod.CannotStart);

    public V1ContainerStatus? Find(string name) => _allInitStatuses.Concat(_allMainStatuses).FirstOrDefault(status => status.Name == name);

    /// <summary>
    /// Returns the container whose exit prevents the pod from finishing its work. An injected init container counts, because the later
    /// containers never start if it fails. An injected sidecar does not count.
    /// </summary>
    public V1ContainerStatus? FindFailedContainer()
    {
        if (Find(SnapshotLive.ServingContainer) is { State.Terminated: not null } server)
        {
            return server;
        }

        var requiredContainers = _allInitStatuses.Where(status => !PodContainers.IsNativeSidecar(pod, status)).Concat(MainContainers);
        return requiredContainers.FirstOrDefault(status => status.State?.Terminated is { ExitCode: not 0 });
    }

    public string? FindWaitingReason()
    {
        var statusWithoutInjectedContainers = new V1PodStatus
        {
            Phase = pod.Status?.Phase,
            InitContainerStatuses = [.. InitContainers],
            ContainerStatuses = [.. MainContainers],
        };
        var waitingReason = EtcdPod.FindStartDelayReason(new V1Pod { Spec = pod.Spec, Status = statusWithoutInjectedContainers });
        if (waitingReason is null)
        {
            return null;
        }

        var hasOperatorContainerError = InitContainers.Concat(MainContainers).Any(EtcdPod.CannotStart);
        if (hasOperatorContainerError)
        {
            return waitingReason;
        }

        return DescribeBlockingInjectedContainer() ?? waitingReason;
    }

    private string? DescribeBlockingInjectedContainer()
    {
        if (_allInitStatuses.Concat(_allMainStatuses).FirstOrDefault(EtcdPod.CannotStart) is { } failedContainer)
        {
            return $"the injected container {failedContainer.Name} cannot start: {failedContainer.State.Waiting.Reason}";
        }

        var blockingContainer = _allInitStatuses.FirstOrDefault(DelaysLaterContainers);
        return blockingContainer is null ? null : $"the pod is waiting for the injected init container {blockingContainer.Name}";
    }

    /// <summary>The kubelet waits for an ordinary init container to exit, and for a native sidecar to pass its startup probe.</summary>
    private bool DelaysLaterContainers(V1ContainerStatus status)
    {
        if (status.State?.Running is null)
        {
            return false;
        }

        var isStartedSidecar = PodContainers.IsNativeSidecar(pod, status) && status.Started is true;
        return !isStartedSidecar;
    }

    private static bool IsOperatorContainer(V1ContainerStatus status) => Names.Contains(status.Name);
}
