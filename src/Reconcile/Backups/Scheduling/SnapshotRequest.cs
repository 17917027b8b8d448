using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Backups.Catalog;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

/// <summary>
/// A request for an immediate snapshot, stored as a ConfigMap that contains a unique name. Because the request is a Kubernetes object, the
/// user does not need network access to the operator. The request is not part of the cluster's record ConfigMap, because only the operator
/// may write that ConfigMap. The name contains the expiry, which thereby also appears in the object key, or the snapshot to delete.
/// </summary>
public static partial class SnapshotRequest
{
    public const string MissingTargetError = "it is not a manual or safety snapshot, or spec.restore names it";

    private const string FileKey = "file";
    private const string ManualPrefix = "by-hand-";
    private const string DeletionPrefix = "delete-";
    private const string ExpiryMarker = "-until-";

    public static string CreateFileName(DateTimeOffset now, TimeSpan lifetime) =>
        $"{ManualPrefix}{BackupFile.FormatTime(now)}{ExpiryMarker}{BackupFile.FormatTime(now + lifetime)}.db";

    /// <summary>Identifies the snapshot by its time, because etcd's file names are reused.</summary>
    public static string CreateDeletionName(DateTimeOffset now, StoredBackup backup) =>
        $"{DeletionPrefix}{BackupFile.FormatTime(backup.TakenAt)}-{BackupFile.FormatTime(now)}.db";

    public static bool IsDeletion(string? name) => name?.StartsWith(DeletionPrefix, StringComparison.Ordinal) == true;

    public static bool Deletes(string? name, StoredBackup backup) =>
        backup.Kind != BackupKind.Scheduled
        && name?.StartsWith(DeletionPrefix + BackupFile.FormatTime(backup.TakenAt), StringComparison.Ordinal) == true;

    internal static DateTimeOffset? ParseExpiry(string? name) =>
        name?.Split(ExpiryMarker) is [_, .., var time] ? BackupFile.ParseTime(time) : null;

    public static bool IsManual(string? name) => name?.StartsWith(ManualPrefix, StringComparison.Ordinal) == true;

    /// <param name="ownerLabel">
    /// The owner label of the cluster's record ConfigMap. The operator accepts only requests that have this label.
    /// </param>
    /// <param name="requester">Distinguishes two requests of the same second.</param>
    public static V1ConfigMap Render(ClusterKey cluster, string configMapName, string? ownerLabel, string file, string requester) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new V1ObjectMeta
            {
                Name = configMapName,
                NamespaceProperty = cluster.Namespace,
                Labels = new Dictionary<string, string>
                {
                    // Without this label, the request would count as an object of an etcd cluster with the same name.
                    [ObjectLabels.Application] = "snapshot-request",
                    [ObjectLabels.Cluster] = cluster.Name,
                    [ObjectLabels.Owner] = ownerLabel ?? "",
                },
                Annotations = PruneProtection.WithProtectionAnnotations([]),
            },
            Data = new Dictionary<string, string> { [FileKey] = file, ["requester"] = requester },
        };

    /// <summary>
    /// Returns the requested snapshot file name, or null if the name is missing or invalid. The name is validated because it becomes part
    /// of a path.
    /// </summary>
    public static string? ReadFileName(V1ConfigMap? request)
    {
        if (request?.Data is null || !request.Data.TryGetValue(FileKey, out var fileName))
        {
            return null;
        }

        return FileNameRegex().IsMatch(fileName) ? fileName : null;
    }

    [GeneratedRegex(@"\A[a-z0-9](?:[-a-z0-9]{0,60})\.db\z", RegexOptions.CultureInvariant)]
    private static partial Regex FileNameRegex();
}
