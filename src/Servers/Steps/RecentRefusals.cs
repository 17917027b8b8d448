using System.Collections.Concurrent;
using System.Collections.Immutable;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Servers.Steps;

/// <summary>
/// The files that each cluster's servers have last refused. Pods keep them until their kubelets bring the next ones, and a server does not
/// say which files it refuses. Without this, whatever is published after refused files would be blamed as well.
/// </summary>
public sealed class RecentRefusals(TimeProvider time)
{
    /// <summary>https://kubernetes.io/docs/concepts/configuration/secret/#mounted-secrets-are-updated-automatically</summary>
    private static readonly TimeSpan KubeletDelay = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<ClusterKey, Refusal> _last = [];

    /// <summary>Notes that a pod has loaded some files. If others are published by now, it will not get the refused ones.</summary>
    public void NoteLoaded(ClusterKey cluster, string podUid, string digest)
    {
        if (!_last.TryGetValue(cluster, out var last) || last.Error.Digest == digest)
        {
            return;
        }

        var pods = last.Pods.Remove(podUid);
        if (pods.IsEmpty)
        {
            _last.TryRemove(cluster, out _);
            return;
        }

        _last[cluster] = last with { Pods = pods };
    }

    /// <summary>Notes a refusal. Returns false while it may be about the files that were refused before.</summary>
    public bool TryNote(ServersLive live, string podUid, ReloadError error)
    {
        if (_last.TryGetValue(live.Cluster, out var last) && last.IsRepeatedBy(podUid, error))
        {
            var since = last.RepeatedSince ?? time.GetTimestamp();
            if (time.GetElapsedTime(since) < KubeletDelay)
            {
                _last[live.Cluster] = last with { RepeatedSince = since };
                return false;
            }
        }

        _last[live.Cluster] = new(error, [.. live.Shards.SelectMany(shard => shard.Replicas).Select(replica => replica.PodUid)]);
        return true;
    }

    /// <param name="Pods">The pods that may still have the refused files.</param>
    private sealed record Refusal(ReloadError Error, ImmutableHashSet<string> Pods)
    {
        /// <summary>When the same words were first said after other files were published. Null until then.</summary>
        public long? RepeatedSince { get; init; }

        public bool IsRepeatedBy(string podUid, ReloadError error) =>
            error.Digest != Error.Digest && error.Error == Error.Error && Pods.Contains(podUid);
    }
}
