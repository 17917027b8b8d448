namespace GitOpsOperator.Domains.Etcd.Live;

// Observes the facts that matter only for the risk of losing data or quorum.
public sealed partial class EtcdObserver
{
    /// <summary>The time for which a snapshot may delay the replacement of members whose PVCs were deleted.</summary>
    private static readonly TimeSpan RescueSnapshotTime = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan RescueSnapshotTimePerGibibyte = TimeSpan.FromMinutes(2);

    private NodeZones Zones => field ??= new(nodes, time);

    private async Task<EtcdLive> WithZonesAndRescueErrorAsync(EtcdLive live, EtcdHistory history, CancellationToken cancellationToken)
    {
        var members = live.Members;
        var canTolerateFailure = members.Length >= 3;
        foreach (var member in live.Members)
        {
            if (canTolerateFailure && member.Pod is { Node: { } node } pod && await Zones.FindAsync(node, cancellationToken) is { } zone)
            {
                members = members.Replace(member, member with { Pod = pod with { Zone = zone } });
            }
        }

        return live with
        {
            Members = members,
            RescueSnapshotError = FindRescueSnapshotError(live, history),
        };
    }

    private string? FindRescueSnapshotError(EtcdLive live, EtcdHistory history)
    {
        if (live.Record?.Rescue is not { HasSnapshotEnded: false, Snapshot: var file })
        {
            return null;
        }

        // The rescue also waits for a backup that is in progress, because the cluster has only one snapshot pod.
        var isAwaitedFile = live.Snapshot?.File == file || live.Snapshot?.File == live.RequestedSnapshot;
        if (live.Snapshot is not { State: SnapshotState.InProgress } || !isAwaitedFile)
        {
            return history.Refusals.FindSnapshotError(file);
        }

        var podName = new EtcdNames(live.Cluster).SnapshotPod;
        var bytes = live.Members.Max(member => MemberHealth.GetStatus(member)?.DbSizeBytes) ?? 0;
        var limit = RescueSnapshotTime + (RescueSnapshotTimePerGibibyte * (bytes / (double)(1 << 30)));
        var age = time.GetUtcNow().UtcDateTime - view.Pods.Find(live.Cluster.Namespace, podName)?.Metadata.CreationTimestamp;
        return age > limit ? $"pod {podName} did not finish in time" : null;
    }
}
