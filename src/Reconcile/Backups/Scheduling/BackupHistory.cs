using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Backups;

/// <summary>The outcome of a cluster's scheduled backups, as stored in the cluster's record.</summary>
/// <param name="AttemptedAt">The start of the last attempt that has ended.</param>
/// <param name="Settings">The digest of the settings of that attempt. Other settings are tried at once.</param>
/// <param name="FirstAttempt">The start of the cluster's first attempt. Until one succeeds, a backup is overdue since then.</param>
public sealed record BackupHistory(
    [property: JsonPropertyName("AttemptedAt")] DateTimeOffset AttemptedAt,
    [property: JsonPropertyName("Settings")] string Settings,
    [property: JsonPropertyName("FirstAttempt")] DateTimeOffset FirstAttempt
)
{
    /// <summary>The reason why the last attempt has failed, or null if it has succeeded.</summary>
    [JsonPropertyName("Error")]
    public string? Error { get; init; }

    [JsonPropertyName("LastSuccess")]
    public StoredBackup? LastSuccess { get; init; }
}

/// <summary>A verified backup.</summary>
/// <param name="File">The path on the PVC.</param>
/// <param name="Object">The full key in the bucket, or null if the backup was not uploaded.</param>
public sealed record StoredBackup([property: JsonPropertyName("File")] string File, [property: JsonPropertyName("Object")] string? Object)
{
    [JsonPropertyName("TakenAt")]
    public DateTimeOffset TakenAt { get; init; }

    /// <summary>The names of the older files that remain in the same folder, newest first.</summary>
    [JsonPropertyName("OlderFiles")]
    public ValueList<string>? OlderFiles { get; init; }

    /// <summary>The PVC that received the file. A new PVC with the same name does not have it.</summary>
    [JsonPropertyName("ClaimUid")]
    public string? ClaimUid { get; init; }
}
