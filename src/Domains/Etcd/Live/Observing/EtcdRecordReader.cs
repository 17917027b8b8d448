using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>Reads the records of clusters from the watch cache, without querying any member.</summary>
internal sealed class EtcdRecordReader(KubernetesView view, OwnerId owner)
{
    /// <summary>Returns the cluster's record from the watch cache, or null if the record is missing or unreadable.</summary>
    public EtcdRecord? FindRecord(ClusterKey cluster) =>
        new EtcdObjects(view, cluster, owner).Record is { } configMap ? EtcdRecordJson.Read(configMap).Record : null;

    /// <inheritdoc cref="EtcdLive.SnapshotInOtherCluster"/>
    public KeptSnapshot? FindSnapshotInOtherCluster(EtcdLive live, EtcdRestore? restore)
    {
        if (restore?.Claim is null || EtcdNames.ParseSnapshotClaim(live.Cluster.Namespace, restore.Claim) is not { } sourceCluster)
        {
            return null;
        }

        var isAlreadyRestored =
            live.Record is { ClusterId: not null, Accepted: { } accepted } && restore.IsSameDataAs(accepted.Spec.Restore);
        if (sourceCluster == live.Cluster || isAlreadyRestored)
        {
            return null;
        }

        var claim = new EtcdObjects(view, sourceCluster, owner).SnapshotClaim;
        var snapshots = FindRecord(sourceCluster) is { } record ? KeptSnapshot.ListAll(record) : [];
        return snapshots.FirstOrDefault(snapshot => snapshot.File == restore.File && snapshot.IsStoredOn(claim));
    }
}
