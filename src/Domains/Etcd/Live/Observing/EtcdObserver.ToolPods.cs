using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Domains.Etcd.Spec.Pods;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

// Combines the status of a snapshot or restore pod with the state of its node and with earlier observations.
public sealed partial class EtcdObserver
{
    /// <summary>
    /// A pod on a lost node keeps its last status, so the pod would appear to run until Kubernetes evicts it. Such a pod is reported as
    /// waiting for its node. A node that the operator cannot read is assumed to work.
    /// </summary>
    private async Task<SnapshotLive?> ObserveToolPodAsync(
        string podName,
        SnapshotLive? pod,
        EtcdObjects objects,
        EtcdHistory history,
        WaitLimits limits,
        CancellationToken cancellationToken
    )
    {
        if (pod is { State: SnapshotState.InProgress, Terminating: false } && objects.FindNode(podName) is { } nodeName)
        {
            var node = await nodes.ReadAsync(nodeName, cancellationToken);
            if (node is { Uid: not null, NotReadyReason: { } notReadyReason })
            {
                pod = pod with { WaitingReason = notReadyReason, IsProvisioning = false };
            }
        }

        return history.Pods.MarkIfStuck(podName, pod, limits, time);
    }

    /// <summary>The size of a snapshot is unknown before the download, but a usable snapshot fits the quota.</summary>
    private static long EstimateRestoreBytes(EtcdRecord? record) =>
        (record?.Successor?.Accepted ?? record?.Accepted) is { Spec: var spec } ? EtcdVolumeSizing.GetQuota(spec, isFitted: false) : 0;
}
