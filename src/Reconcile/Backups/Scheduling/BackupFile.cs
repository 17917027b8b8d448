using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Backups;

/// <summary>
/// The location of one backup. On the volume and in the bucket, each cluster UID has its own folder. A cluster that is created again
/// therefore never deletes the backups of its predecessor.
/// </summary>
/// <param name="Volume">The path at which the PVC is mounted.</param>
/// <param name="Cluster">The cluster's namespace and name, separated by a slash.</param>
/// <param name="Extension">The end of the file name, including its dot.</param>
public sealed record BackupFile(string Volume, string Cluster, string ClusterUid, DateTimeOffset TakenAt, string Extension, int Keep)
{
    private const string TimeFormat = "yyyyMMdd-HHmmss";

    public SnapshotRetention? Retain { get; init; }

    /// <summary>The file that the pod writes and verifies. Each attempt overwrites it.</summary>
    [JsonIgnore]
    public string PartialPath => Path.Combine(Volume, "partial");

    private string Folder => Path.Combine(Volume, ClusterUid);

    public async Task<StoredBackup> StoreAsync(ObjectStore? store, CancellationToken cancellationToken)
    {
        // The retries of a failing upload share this name. Otherwise, they would displace all older backups within hours.
        var pending = Path.Combine(Directory.CreateDirectory(Folder).FullName, $"not-uploaded{Extension}");
        File.Move(PartialPath, pending, overwrite: true);
        var key = store is null
            ? null
            : await StoreCommands.UploadAsync(
                store,
                pending,
                $"{Cluster}/{ClusterUid}",
                $"scheduled{Extension}",
                Keep,
                Retain,
                cancellationToken
            );

        var name = TakenAt.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + Extension;
        File.Move(pending, Path.Combine(Folder, name), overwrite: true);
        var older = ListOtherFiles(name);
        foreach (var expired in older.Skip(Keep - 1))
        {
            File.Delete(Path.Combine(Folder, expired));
        }

        return new($"{ClusterUid}/{name}", key) { OlderFiles = [.. older.Take(Keep - 1)] };
    }

    private List<string> ListOtherFiles(string newest) =>
        [
            .. new DirectoryInfo(Folder)
                .GetFiles($"*{Extension}")
                .Select(file => file.Name)
                .Where(name => name != newest && HasTimestamp(name))
                .OrderDescending(StringComparer.Ordinal),
        ];

    private bool HasTimestamp(string name) =>
        DateTime.TryParseExact(name[..^Extension.Length], TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);
}
