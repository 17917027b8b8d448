using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Servers.Live;

/// <summary>Determines why a workload has fewer pods than replicas, and whether that problem lasts.</summary>
public sealed class MissingPods(PodRefusals refusals, TimeProvider time)
{
    /// <summary>A pod is briefly missing during every eviction, and the controller's last error may then be an old one.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>The time since which each workload has had an error and a missing pod, keyed by UID.</summary>
    private readonly ConcurrentDictionary<string, long> _since = [];

    /// <summary>Returns the workload with the controller's error, if a pod is missing.</summary>
    public async Task<ShardSetLive> ExplainAsync(string @namespace, ShardSetLive set, int pods, CancellationToken cancellationToken)
    {
        if (pods >= set.Replicas || await refusals.ReadAsync(@namespace, set.Uid, cancellationToken) is not { } refusal)
        {
            _since.TryRemove(set.Uid, out _);
            return set;
        }

        var since = _since.GetOrAdd(set.Uid, time.GetTimestamp());
        return set with { PodRefusal = refusal, CannotCreatePods = time.GetElapsedTime(since) >= Limit };
    }
}
