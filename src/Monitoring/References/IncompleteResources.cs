using System.Collections.Concurrent;

namespace GitOpsOperator.Monitoring.References;

/// <summary>
/// Tracks how long a selected resource, such as a monitor, has referenced a missing object. Users and tools may replace a Secret by
/// deleting and recreating it. The operator must not remove scrape targets or alert receivers just because the Secret is briefly missing.
/// </summary>
public sealed class IncompleteResources(TimeProvider time)
{
    /// <summary>
    /// How long the operator keeps the last known good version of a selected resource that references a missing object. Reinstalling a Helm
    /// chart can take several minutes.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(5);

    /// <summary>
    /// A clause for user messages that states the grace period for a missing object. After this period, the operator skips the resource
    /// that references the object.
    /// </summary>
    public static readonly string Deadline = $"if the referenced object is still missing after {Grace.TotalMinutes} minutes";

    private readonly ConcurrentDictionary<(ClusterKey Cluster, string Part), long> _missingSinceByResource = [];

    /// <summary>
    /// Records whether a referenced object is missing. Returns true if the object has been missing for longer than the grace period.
    /// </summary>
    public bool RecordAndCheckOverdue(ClusterKey cluster, string resource, bool isIncomplete)
    {
        if (!isIncomplete)
        {
            _missingSinceByResource.TryRemove((cluster, resource), out _);
            return false;
        }

        var missingSince = _missingSinceByResource.GetOrAdd((cluster, resource), _ => time.GetTimestamp());
        return time.GetElapsedTime(missingSince) > Grace;
    }

    public bool HasIncompleteResource(ClusterKey cluster) => _missingSinceByResource.Any(entry => entry.Key.Cluster == cluster);
}
