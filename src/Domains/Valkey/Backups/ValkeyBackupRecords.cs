using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Reconcile.Backups;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Backups;

internal sealed class ValkeyBackupRecords : IBackupRecords
{
    public BackupObjectNames GetNames(ClusterKey cluster)
    {
        var names = new ValkeyNames(cluster);
        return new(names.Record, names.SnapshotRequest, names.BackupClaim);
    }

    public RecordedBackups? Read(V1ConfigMap record)
    {
        if (ValkeyRecord.Parse(record.Data?.AsReadOnly().GetValueOrDefault(ValkeyRecord.Key)) is not { } parsedRecord)
        {
            return null;
        }

        // A later attempt may have replaced the outcome, but it has also started after the request.
        var catalog = parsedRecord.ReadCatalog();
        var lastRequest = parsedRecord.Backups is { Request: { } request } history
            ? new SnapshotOutcome(
                request,
                catalog.Manual.FirstOrDefault()?.File ?? history.LastSuccess?.File,
                SnapshotRequest.IsDeletion(request) ? history.DeletionError : history.Error
            )
            : null;
        var isPaused = parsedRecord is { IsSuspended: true } or { IsDeleted: true } or { Operation: Operation.Bootstrap };
        return new(catalog, parsedRecord.Spec.Backup?.Store, lastRequest, isPaused);
    }
}
