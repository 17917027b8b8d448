using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Backups.Settings;

/// <summary>Reads <c>spec.backup</c>.</summary>
public static class BackupReader
{
    /// <param name="unsupportedError">The error to report if the manifest has the field, or null if the cluster supports backups.</param>
    public static BackupSettings? Read(SpecSection spec, Rule rule, string? unsupportedError = null)
    {
        if (spec.GetSection("backup") is not { } backup)
        {
            return null;
        }

        var schedule = CronSchedule.Read(backup, rule);
        var keepCount = backup.GetInteger("keep");
        if (unsupportedError is not null)
        {
            spec.AddError("backup", unsupportedError, rule);
        }

        var store = ObjectStore.Read(backup);
        var retention = ReadRetention(backup);
        if (retention is not null && store is null)
        {
            backup.AddError(
                "retain",
                "backup.retain requires an object store (backup.s3), because the snapshot PVC keeps only the most recent snapshots",
                rule
            );
        }

        return schedule is null ? null : new(schedule, keepCount ?? BackupSettings.MinKept) { Store = store, Retain = retention };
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
