using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Snapshots that are taken by a schedule.</summary>
/// <param name="Schedule">When.</param>
/// <param name="Keep">So many are kept, the newest.</param>
public sealed record EtcdBackup(EtcdSchedule Schedule, int Keep)
{
    /// <summary>The object store that gets a copy of each snapshot. Null if snapshots are only on the claim beside the cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdObjectStore? Store { get; init; }

    /// <summary>What stays there for longer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SnapshotRetention? Retain { get; init; }

    /// <summary>While one is written the one before it is there.</summary>
    public const int FewestKept = 2;

    /// <summary>The longest that one cluster waits for the sake of others.</summary>
    private static readonly TimeSpan Spread = TimeSpan.FromMinutes(10);

    /// <summary>
    /// When the next one is begun after another one; null where there is none any more. Of many clusters with one schedule each has its own
    /// minute after the time that it names, so that their pods and the object store are not all busy at once.
    /// </summary>
    /// <param name="incarnation">Of the cluster; its minute is made of it.</param>
    public DateTimeOffset? Next(DateTimeOffset after, string incarnation)
    {
        var named = Schedule.Next(after);
        if (named is not { } next || Schedule.Next(next) is not { } second)
        {
            return named;
        }

        var minutes = (uint)Math.Min(Spread.TotalMinutes, (second - next).TotalMinutes / 10);
        var own = minutes == 0 ? 0 : incarnation.Aggregate(0u, (hash, letter) => unchecked((hash * 31) + letter)) % minutes;
        return next.AddMinutes(own);
    }
}
