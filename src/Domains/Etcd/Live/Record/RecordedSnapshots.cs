using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>A verified snapshot on the cluster's snapshot PVC.</summary>
/// <param name="Version">The etcd version of the source member. Use the same version to restore the snapshot.</param>
public sealed record KeptSnapshot([property: JsonPropertyName("File")] string File, [property: JsonPropertyName("Of")] EtcdVersion Version)
{
    internal const string ScheduledPrefix = "scheduled-";
    internal const string EditPrefix = "edit-";

    private const string Prefix = "snapshot-";

    /// <summary>The reason why the snapshot was taken, or null if the file name already describes the reason.</summary>
    [JsonPropertyName("For")]
    public string? Purpose { get; init; }

    /// <summary>The UID of the PVC that contains the file. Null if an older operator wrote the record without this field.</summary>
    [JsonPropertyName("Claim")]
    public string? Claim { get; init; }

    /// <summary>The name of the snapshot's copy in the object store, or null if the snapshot exists only on the PVC.</summary>
    [JsonPropertyName("Object")]
    public string? Object { get; init; }

    /// <summary>
    /// The object store that contains the uploaded copy of the snapshot. The store's CA bundle is omitted. If null, the object store in the
    /// manifest is assumed.
    /// </summary>
    [JsonPropertyName("Store")]
    public ObjectStore? Store { get; init; }

    /// <summary>
    /// The result of starting a test etcd server on a copy of the snapshot. Null if the snapshot was verified by a restore without a test
    /// server.
    /// </summary>
    [JsonPropertyName("Served")]
    public TestRestoreResult? TestRestore { get; init; }

    /// <summary>The time at which the snapshot was taken according to the node's clock, or null if it is unknown.</summary>
    [JsonPropertyName("Taken")]
    public DateTimeOffset? TakenAt { get; init; }

    /// <summary>The smallest database size among the members when the snapshot was stored, or null if it is unknown.</summary>
    [JsonPropertyName("Bytes")]
    public long? Bytes { get; init; }

    /// <summary>
    /// True if etcd authentication is enabled in the snapshot's data. Null if the setting is unknown because no test server was started.
    /// </summary>
    [JsonIgnore]
    public bool? HasAuth => TestRestore is null ? null : TestRestore.Content is null;

    /// <summary>Returns the snapshots that a cluster record lists, newest first.</summary>
    public static IEnumerable<KeptSnapshot> ListAll(EtcdRecord record)
    {
        var earlierSnapshots = record.Earlier?.Files ?? [];
        return record.Snapshot is { } newestSnapshot ? earlierSnapshots.Prepend(newestSnapshot) : earlierSnapshots;
    }

    /// <summary>
    /// Returns true if the snapshot file is on the specified PVC. This method compares UIDs, because the original PVC may have been
    /// replaced by a PVC with the same name.
    /// </summary>
    public bool IsStoredOn(ClaimLive? claim) => claim is { Terminating: false, Uid: var uid } && (Claim is null || Claim == uid);

    /// <summary>Omits the files that a later snapshot has begun to overwrite.</summary>
    public static BackupCatalog ReadCatalog(EtcdRecord record)
    {
        var files = ListAll(record).Select(snapshot => snapshot.ToStoredBackup()).ToList();
        StoredBackup? FindFile(StoredBackup backup) => files.Find(file => file.File == backup.File && file.TakenAt == backup.TakenAt);

        // Earlier releases recorded the purpose of a manual snapshot, but no expiry.
        var backups = record.Catalog?.Select(backup =>
            backup.KeptUntil is null && FindFile(backup) is { Kind: BackupKind.Manual } file
                ? backup with
                {
                    Kind = file.Kind,
                    KeptUntil = file.KeptUntil,
                }
                : backup
        );
        return new BackupCatalog(backups ?? files).WithFiles(backup => FindFile(backup) is not null);
    }

    /// <summary>Returns null if no manifest is accepted, or if the spec has the same backup settings.</summary>
    public static RetentionChange? CompareRetention(EtcdLive live, EtcdSpec? spec) =>
        live.Record is { Accepted.Spec: var acceptedSpec, Deleted: null } record && spec is not null && spec.Backup != acceptedSpec.Backup
            ? new(
                ReadCatalog(record).OnClaim(live.SnapshotClaim?.Uid),
                RetentionPolicy.From(acceptedSpec.Backup, acceptedSpec.KeptSnapshots),
                RetentionPolicy.From(spec.Backup, spec.KeptSnapshots)
            )
            : null;

    /// <summary>Returns the first free name. Names are reused, because a pod without the operator's image cannot delete files.</summary>
    /// <param name="restoredName">The file that a pending restore names, or null.</param>
    public static string GetNextFileName(BackupCatalog survivors, string? restoredName) =>
        Enumerable
            .Range(1, int.MaxValue)
            .Select(FormatFileName)
            .Except(survivors.Backups.Select(backup => backup.File).Append(restoredName))
            .First()!;

    /// <param name="purpose">The snapshot's logical name, with or without its extension.</param>
    public static BackupKind GetKind(string? purpose) =>
        purpose switch
        {
            _ when purpose is null || purpose.StartsWith(ScheduledPrefix, StringComparison.Ordinal) => BackupKind.Scheduled,
            _ when purpose.StartsWith(EditPrefix, StringComparison.Ordinal) => BackupKind.Edit,
            _ when SnapshotRequest.IsManual(purpose) => BackupKind.Manual,
            _ => BackupKind.Safety,
        };

    public StoredBackup ToStoredBackup() =>
        new StoredBackup(File, Object)
        {
            TakenAt = TakenAt ?? default,
            ClaimUid = Claim,
            Store = Store,
            Bytes = Bytes,
            Keys = TestRestore?.Content?.Keys ?? TestRestore?.KeysInMetrics,
        }.AsKind(GetKind(Purpose), Purpose);

    private static string FormatFileName(int slot) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{slot}.db");
}

/// <summary>The verified snapshots that precede the most recent snapshot.</summary>
public sealed record EarlierSnapshots([property: JsonPropertyName("Files")] ValueList<KeptSnapshot> Files);

/// <summary>The result of a scheduled snapshot.</summary>
/// <param name="LastSuccess">The start time of the last successful scheduled snapshot, or null if no attempt has succeeded.</param>
/// <param name="Error">The reason why this attempt failed, or null if it succeeded.</param>
public sealed record ScheduledSnapshot(
    [property: JsonPropertyName("Tried")] DateTimeOffset AttemptedAt,
    [property: JsonPropertyName("Kept")] DateTimeOffset? LastSuccess,
    [property: JsonPropertyName("Fault")] string? Error
)
{
    /// <summary>Whether this attempt failed because no node could attach the snapshot volume.</summary>
    [JsonPropertyName("WasVolumeUnreachable")]
    public bool WasVolumeUnreachable { get; init; }

    /// <inheritdoc cref="BackupSchedule.HasFailedSinceEdit"/>
    [JsonPropertyName("HasFailedSinceEdit")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFailedSinceEdit { get; init; }

    /// <summary>The start time of the first attempt. Null once an attempt has succeeded, and in the records of older releases.</summary>
    [JsonPropertyName("FirstAttempt")]
    public DateTimeOffset? FirstAttempt { get; init; }

    /// <summary>The digest of the backup settings during this attempt. Null in the records of older releases.</summary>
    [JsonPropertyName("Settings")]
    public string? Settings { get; init; }
}

/// <summary>The result of a snapshot that a user requested.</summary>
/// <param name="Error">The reason why the snapshot failed, or null if it was stored.</param>
public sealed record SnapshotRequestResult(
    [property: JsonPropertyName("File")] string File,
    [property: JsonPropertyName("Fault")] string? Error
)
{
    /// <summary>The name of the snapshot file on the PVC. Null if no file was stored or the name equals <see cref="File"/>.</summary>
    [JsonPropertyName("Place")]
    public string? Path { get; init; }
}
