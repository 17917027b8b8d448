namespace GitOpsOperator.Operator.Applied;

/// <summary>Remembers where a cluster uploads its backups. After its namespace is deleted, only those backups have its data.</summary>
internal sealed class PredecessorBackups
{
    private (string Uid, string Location)? _lastUpload;

    public bool AreKnown => _lastUpload is not null;

    /// <summary>Returns a condition until the new incarnation has restored a backup or uploaded its own.</summary>
    public Condition[] TrackAndCreateConditions(ClusterManifest? manifest, ClusterReport report)
    {
        if (manifest is null || report.Uid is not { } uid)
        {
            return [];
        }

        if (report.Backup?.LastBackupAt is not null && manifest.Fields.GetValueOrDefault("spec.backup.s3.bucket") is { } bucket)
        {
            _lastUpload = (uid, $"s3://{bucket}/{manifest.Fields.GetValueOrDefault("spec.backup.s3.prefix")}");
        }

        if (_lastUpload is not { } upload || upload.Uid == uid || manifest.Fields.ContainsKey("spec.restore.file"))
        {
            return [];
        }

        var message = $"This cluster started empty. Its predecessor has backups in {upload.Location}. To load one, set spec.restore";
        return [new("PredecessorBackups", true, "StartedEmpty", message)];
    }
}
