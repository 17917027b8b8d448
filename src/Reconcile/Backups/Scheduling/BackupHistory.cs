using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Backups.Catalog;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

/// <summary>The outcome of a cluster's backups, as stored in the cluster's record.</summary>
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

    /// <inheritdoc cref="BackupSchedule.HasFailedSinceEdit"/>
    [JsonPropertyName("HasFailedSinceEdit")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFailedSinceEdit { get; init; }

    [JsonPropertyName("LastSuccess")]
    public StoredBackup? LastSuccess { get; init; }

    /// <summary>The last <see cref="SnapshotRequest"/> that an attempt has served, or null.</summary>
    [JsonPropertyName("Request")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Request { get; init; }

    /// <summary>The file that <see cref="Request"/> has stored, or null.</summary>
    [JsonPropertyName("RequestFile")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RequestFile { get; init; }

    /// <summary>The reason why <see cref="Request"/> has failed, or null.</summary>
    [JsonPropertyName("RequestError")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RequestError { get; init; }

    /// <summary>Returns null if there has been no request.</summary>
    public SnapshotOutcome? GetRequestOutcome() => Request is null ? null : new(Request, RequestFile, RequestError);
}
