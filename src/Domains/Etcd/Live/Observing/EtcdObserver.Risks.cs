namespace GitOpsOperator.Domains.Etcd.Live.Observing;

// Observes the facts that matter only for the risk of losing data or quorum.
public sealed partial class EtcdObserver
{
    /// <summary>The time for which a snapshot may delay the replacement of members whose PVCs were deleted.</summary>
    private static readonly TimeSpan RescueSnapshotTime = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan RescueSnapshotTimePerGibibyte = TimeSpan.FromMinutes(2);

    private NodeZones Zones => field ??= new(nodes, time);

    private async Task<EtcdLive> AddRisksAsync(EtcdLive live, CancellationToken cancellationToken)
    {
        var withZones = await AddZonesAsync(live, cancellationToken);
        return withZones with { RescueSnapshotError = FindRescueSnapshotError(withZones) };
    }

    private async Task<EtcdLive> AddZonesAsync(EtcdLive live, CancellationToken cancellationToken)
    {
        const int MinMembersToTolerateFailure = 3;
        if (live.Members.Length < MinMembersToTolerateFailure)
        {
            return live;
        }

        var membersWithZones = new List<MemberLive>();
        foreach (var member in live.Members)
        {
            membersWithZones.Add(await AddZoneAsync(member, cancellationToken));
        }

        return live with
        {
            Members = [.. membersWithZones],
        };
    }

    private async Task<MemberLive> AddZoneAsync(MemberLive member, CancellationToken cancellationToken)
    {
        if (member.Pod?.Node is not { } nodeName)
        {
            return member;
        }

        var zoneName = await Zones.GetZoneAsync(nodeName, cancellationToken);
        return zoneName is null ? member : member with { Pod = member.Pod with { Zone = zoneName } };
    }

    private string? FindRescueSnapshotError(EtcdLive live)
    {
        if (live.Record?.Rescue is not { HasSnapshotEnded: false, Snapshot: var rescueFileName })
        {
            return null;
        }

        // The rescue also waits for a backup that is in progress, because the cluster has only one snapshot pod.
        var isAwaitedFile = live.Snapshot?.File == rescueFileName || live.Snapshot?.File == live.RequestedSnapshot;
        var isAwaitedSnapshotRunning = isAwaitedFile && live.Snapshot is { State: SnapshotState.InProgress };
        return isAwaitedSnapshotRunning ? FindRescueTimeoutError(live) : null;
    }

    private string? FindRescueTimeoutError(EtcdLive live)
    {
        var podName = new EtcdNames(live.Cluster).SnapshotPod;
        var podAge = time.GetUtcNow().UtcDateTime - view.Pods.Find(live.Cluster.Namespace, podName)?.Metadata.CreationTimestamp;
        return podAge > ComputeRescueTimeLimit(live) ? $"pod {podName} did not finish in time" : null;
    }

    private static TimeSpan ComputeRescueTimeLimit(EtcdLive live)
    {
        const double BytesPerGibibyte = 1 << 30;
        var databaseBytes = live.Members.Max(member => MemberHealth.GetStatus(member)?.DbSizeBytes) ?? 0;
        return RescueSnapshotTime + (RescueSnapshotTimePerGibibyte * (databaseBytes / BytesPerGibibyte));
    }
}
