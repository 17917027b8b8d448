using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Spec;

internal static class EtcdBackupReader
{
    public static EtcdBackup? Read(SpecSection spec, MemberStorage? storage)
    {
        if (spec.GetSection("backup") is not { } backup)
        {
            return null;
        }

        var schedule = EtcdSchedule.Read(backup, EtcdValidationRules.Backup);
        var keep = backup.GetInteger("keep");
        if (storage is MemberStorage.Ephemeral)
        {
            spec.AddError(
                "backup",
                "backups require persistent storage, but the cluster's storage is ephemeral",
                EtcdValidationRules.Backup
            );
        }

        var store = EtcdObjectStore.Read(backup);
        var retain = ReadRetention(backup);
        if (retain is not null && store is null)
        {
            backup.AddError(
                "retain",
                "backup.retain requires an object store (backup.s3), because the snapshot PVC keeps only the most recent " + "snapshots",
                EtcdValidationRules.Backup
            );
        }

        return schedule is null ? null : new(schedule, keep ?? EtcdBackup.MinKept) { Store = store, Retain = retain };
    }

    private static SnapshotRetention? ReadRetention(SpecSection backup)
    {
        if (backup.GetSection("retain") is not { } retain)
        {
            return null;
        }

        var retention = new SnapshotRetention(
            retain.GetInteger("daily") ?? 0,
            retain.GetInteger("weekly") ?? 0,
            retain.GetInteger("monthly") ?? 0
        );
        return retention == SnapshotRetention.None ? null : retention;
    }
}
