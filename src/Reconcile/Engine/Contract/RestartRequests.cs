namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>
/// Tracks requests to restart pods. Users make these requests in a manifest or send them directly to the running operator. A request
/// applies only to pods that are older than the request. Each pod therefore restarts once, even if the request is never removed.
/// </summary>
/// <param name="readRequests">
/// Returns the direct requests in the format of <see cref="AddAndDropExpired"/>, or null if there are no requests.
/// </param>
public sealed class RestartRequests(Func<string?> readRequests, TimeProvider time)
{
    /// <summary>A request can wait for a rare maintenance window, so only a much later request removes it.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromDays(366);

    /// <summary>Returns whether a pod needs a restart. A request with a future timestamp takes effect at that time.</summary>
    /// <param name="restartBefore">The restart time from the cluster's manifest, or null if the manifest does not specify one.</param>
    /// <param name="createdAt">The pod's creation time according to the API server's clock.</param>
    public bool IsRestartDue(ClusterKey cluster, DateTimeOffset? restartBefore, DateTime? createdAt)
    {
        if (createdAt is not { } creationTime)
        {
            return false;
        }

        var now = time.GetUtcNow();
        bool AppliesToPod(DateTimeOffset? requestedAt) => requestedAt <= now && creationTime < requestedAt;

        return AppliesToPod(restartBefore) || AppliesToPod(FindDirectRequestTime(cluster));
    }

    /// <summary>Adds a request to an operator's existing requests and drops the expired requests.</summary>
    /// <returns>A space-separated list of requests in the format <c>KIND/NAMESPACE/NAME=TIME</c>.</returns>
    public static string AddAndDropExpired(string? requestsText, ClusterKey cluster, DateTimeOffset now)
    {
        var timesByCluster = ParseRequests(requestsText).SetItem(cluster, now);
        var unexpiredRequests = new List<string>();
        foreach (var (requestedCluster, requestedAt) in timesByCluster)
        {
            if (now - requestedAt < Retention)
            {
                unexpiredRequests.Add($"{requestedCluster}={RestartTime.Write(requestedAt)}");
            }
        }

        return string.Join(' ', unexpiredRequests);
    }

    private DateTimeOffset? FindDirectRequestTime(ClusterKey cluster) =>
        ParseRequests(readRequests()).TryGetValue(cluster, out var requestedAt) ? requestedAt : null;

    private static ImmutableSortedDictionary<ClusterKey, DateTimeOffset> ParseRequests(string? requestsText)
    {
        var timesByCluster = ImmutableSortedDictionary.CreateBuilder<ClusterKey, DateTimeOffset>();
        foreach (var request in (requestsText ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (
                request.Split('=') is [var clusterText, var timestamp]
                && ClusterKey.TryParse(clusterText, out var cluster)
                && RestartTime.Parse(timestamp) is { } time
            )
            {
                timesByCluster[cluster] = time;
            }
        }

        return timesByCluster.ToImmutable();
    }
}
