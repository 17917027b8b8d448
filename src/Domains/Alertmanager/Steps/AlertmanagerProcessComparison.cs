using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

public sealed class AlertmanagerProcessComparison(AlertmanagerComparison context) : ProcessComparison
{
    public override bool RunsPublishedFiles(ShardLive shard, ReplicaLive replica) =>
        replica.GetProcess() is { ReloadSucceeded: true } server && server.LoadedHash == context.Files.Published?.LoadedHash;

    /// <summary>Returns true if another replica can stop without interrupting or duplicating notifications, or losing silences.</summary>
    public override bool HasCaughtUp(ReplicaLive replica) => IsOperational(replica) && !AwaitsAlerts(replica);

    public override string? DescribeLag(ReplicaLive replica) =>
        IsOperational(replica) && AwaitsAlerts(replica) ? "to receive the firing alerts from Prometheus" : null;

    public override bool IsOperational(ReplicaLive replica)
    {
        if (!base.HasCaughtUp(replica))
        {
            return false;
        }

        var gossipGroup = replica.GetGossipGroup();
        var peers = context.Live.Replicas.Where(peer => !peer.Terminating && !IsAbandoned(peer) && peer.GetGossipGroup() == gossipGroup);
        var process = replica.GetProcess()!;
        return peers.All(process.IsConnectedTo);
    }

    /// <summary>
    /// Replicas neither store nor share alerts, so a new process depends on Prometheus to resend them. An older process never causes a
    /// wait, because a client may send its alerts to only one replica. If a count is unknown, the process may lack alerts.
    /// </summary>
    private bool AwaitsAlerts(ReplicaLive replica)
    {
        if (replica.GetProcess() is not { HasStartedRecently: true } newProcess)
        {
            return false;
        }

        var peerAlertCounts = context
            .Live.Replicas.Select(peer => peer.GetProcess())
            .OfType<AlertmanagerProcess>()
            .Select(peer => peer.AlertCount);
        return peerAlertCounts.Any(peerCount => MayHaveFewerAlerts(newProcess.AlertCount, peerCount));
    }

    private static bool MayHaveFewerAlerts(long? ownCount, long? peerCount) =>
        ownCount is null || peerCount is null || ownCount < peerCount;

    private bool IsAbandoned(ReplicaLive replica)
    {
        var isSurplus = replica.Ordinal >= context.Desired.Replicas;
        var hasNotStarted = replica.CannotStart || replica.HasNeverStarted;
        return isSurplus && hasNotStarted;
    }
}
