using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.backup</c>.</summary>
internal static class EtcdBackupReader
{
    public static EtcdBackup? Read(SpecSection spec, EtcdStorage? storage)
    {
        if (spec.GetSection("backup") is not { } backup)
        {
            return null;
        }

        var schedule = EtcdSchedule.Read(backup, EtcdRules.Backup);
        var keep = backup.GetInteger("keep");
        if (storage is EtcdStorage.Ephemeral)
        {
            spec.Error("backup", "backups require persistent storage, but the cluster's storage is ephemeral", EtcdRules.Backup);
        }

        var store = EtcdObjectStore.Read(backup);
        var retain = ReadRetention(backup);
        if (retain is not null && store is null)
        {
            backup.Error(
                "retain",
                "backup.retain requires an object store (backup.s3), because the snapshot PVC keeps only the most recent " + "snapshots",
                EtcdRules.Backup
            );
        }

        return schedule is null ? null : new(schedule, keep ?? EtcdBackup.FewestKept) { Store = store, Retain = retain };
    }

    private static SnapshotRetention? ReadRetention(SpecSection backup)
    {
        if (backup.GetSection("retain") is not { } retain)
        {
            return null;
        }

        var read = new SnapshotRetention(
            retain.GetInteger("daily") ?? 0,
            retain.GetInteger("weekly") ?? 0,
            retain.GetInteger("monthly") ?? 0
        );
        return read == SnapshotRetention.None ? null : read;
    }
}
