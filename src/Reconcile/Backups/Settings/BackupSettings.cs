using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Approvals;

namespace GitOpsOperator.Reconcile.Backups;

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

    /// <summary>The maximum delay that is added to a cluster's scheduled time to spread the load.</summary>
    private static readonly TimeSpan MaxJitter = TimeSpan.FromMinutes(10);

    /// <summary>Returns true if these settings delete snapshots that the previous ones kept.</summary>
    public bool KeepsLessThan(BackupSettings previous)
    {
        var (before, after) = (previous.Retain ?? SnapshotRetention.None, Retain ?? SnapshotRetention.None);
        var retainsLess = after.Daily < before.Daily || after.Weekly < before.Weekly || after.Monthly < before.Monthly;
        return Keep < previous.Keep || (Store is not null && retainsLess);
    }

    /// <summary>Summarizes the settings for a plan.</summary>
    public string Describe()
    {
        string?[] parts =
        [
            $"{Schedule.Cron} {Schedule.TimeZone ?? "UTC"}",
            $"keep {Keep}",
            Retain is null ? null : $"retain {Retain.Daily} daily, {Retain.Weekly} weekly and {Retain.Monthly} monthly",
            Store is null ? null : $"s3://{Store.Bucket}/{Store.Prefix}",
            Store?.Region,
            Store?.Endpoint,
            Store?.Secret is null ? null : $"Secret {Store.Secret}",
            Store?.Authorities is null ? null : $"caBundle {ContentDigest.Compute([Store.Authorities])}",
        ];
        return $"({string.Join(", ", parts.OfType<string>())})";
    }

    /// <summary>
    /// Returns the start time of the next snapshot, or null if the schedule never fires again. Each cluster adds its own fixed delay, so
    /// that clusters with the same schedule do not all start pods and upload snapshots simultaneously.
    /// </summary>
    /// <param name="incarnation">The cluster's unique ID, from which the delay is derived.</param>
    public DateTimeOffset? GetNextStart(DateTimeOffset after, string incarnation)
    {
        var occurrence = Schedule.GetNextOccurrence(after);
        if (occurrence is not { } next || Schedule.GetNextOccurrence(next) is not { } second)
        {
            return occurrence;
        }

        var minutes = (uint)Math.Min(MaxJitter.TotalMinutes, (second - next).TotalMinutes / 10);
        var clusterHash = incarnation.Aggregate(0u, (hash, letter) => unchecked((hash * 31) + letter));
        var jitter = minutes == 0 ? 0 : clusterHash % minutes;
        return next.AddMinutes(jitter);
    }
}
