using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Reconcile.Backups.Settings;

/// <summary>The settings for scheduled snapshots.</summary>
/// <param name="Schedule">The times at which the operator takes a snapshot.</param>
/// <param name="Keep">The number of most recent snapshots to keep.</param>
public sealed record BackupSettings(
    [property: JsonPropertyName("Schedule")] CronSchedule Schedule,
    [property: JsonPropertyName("Keep")] int Keep
)
{
    /// <summary>
    /// The object store that receives a copy of each snapshot. Null if snapshots are stored only on the cluster's snapshot PVC.
    /// </summary>
    [JsonPropertyName("Store")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ObjectStore? Store { get; init; }

    /// <summary>The policy for keeping older snapshots in the object store. Null if only the most recent snapshots are kept.</summary>
    [JsonPropertyName("Retain")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SnapshotRetention? Retain { get; init; }

    /// <summary>The minimum number of snapshots to keep, so that the previous snapshot is available while a new one is written.</summary>
    public const int MinKept = 2;

    private const int MinIntervalToJitterRatio = 10;

    /// <summary>The maximum delay that is added to a cluster's scheduled time to spread the load.</summary>
    private static readonly TimeSpan MaxJitter = TimeSpan.FromMinutes(10);

    /// <summary>The digest is stored, so a changed formula would make every cluster take a backup at once.</summary>
    /// <param name="scope">A value whose change also requires a new backup.</param>
    public static string ComputeDigest(BackupSettings? settings, string scope = "") =>
        ContentDigest.Compute([scope, JsonSerializer.Serialize(settings)]);

    public static ImmutableArray<string> ListSkippedChecks(BackupSettings? before, BackupSettings? after) =>
        after?.Store is { } store && store != before?.Store
            ? [$"whether bucket {store.Bucket} accepts the backups: plans read no bucket or volume"]
            : [];

    /// <summary>Summarizes the settings for a plan.</summary>
    public string Describe()
    {
        List<string> parts = [$"{Schedule.Cron} {Schedule.TimeZone ?? "UTC"}", $"keep {Keep}"];
        if (Retain is not null)
        {
            parts.Add($"retain {Retain.Daily} daily, {Retain.Weekly} weekly and {Retain.Monthly} monthly");
        }

        if (Store is not null)
        {
            parts.AddRange(DescribeStore(Store));
        }

        return $"({string.Join(", ", parts)})";
    }

    private static IEnumerable<string> DescribeStore(ObjectStore store)
    {
        var secret = store.Secret is null ? null : $"Secret {store.Secret}";
        var caBundle = store.Authorities is null ? null : $"caBundle {ContentDigest.Compute([store.Authorities])}";
        string?[] parts = [$"s3://{store.Bucket}/{store.Prefix}", store.Region, store.Endpoint, secret, caBundle];
        return parts.OfType<string>();
    }

    /// <summary>
    /// Returns the start time of the next snapshot, or null if the schedule never fires again. Each cluster adds its own fixed delay, so
    /// that clusters with the same schedule do not all start pods and upload snapshots simultaneously.
    /// </summary>
    /// <param name="incarnation">The cluster's unique ID, from which the delay is derived.</param>
    public DateTimeOffset? GetNextStart(DateTimeOffset after, string incarnation)
    {
        if (Schedule.GetNextOccurrence(after) is not { } scheduledAt)
        {
            return null;
        }

        if (Schedule.GetNextOccurrence(scheduledAt) is not { } followingOccurrence)
        {
            return scheduledAt;
        }

        var interval = followingOccurrence - scheduledAt;
        var maxJitterMinutes = (uint)Math.Min(MaxJitter.TotalMinutes, interval.TotalMinutes / MinIntervalToJitterRatio);
        var jitterMinutes = maxJitterMinutes == 0 ? 0 : ComputeStableHash(incarnation) % maxJitterMinutes;
        return scheduledAt.AddMinutes(jitterMinutes);
    }

    private static uint ComputeStableHash(string text) => text.Aggregate(0u, (hash, letter) => unchecked((hash * 31) + letter));
}
