using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Monitoring.Live.Observing;

/// <summary>The assumed state of a server that the operator cannot query, for example because it listens only on localhost.</summary>
/// <param name="HasLoaded">True if the server has had enough time to load the files that the operator last wrote.</param>
/// <param name="ReadyFor">The time since the pod's readiness last changed.</param>
public sealed record AssumedServer(string Version, bool HasLoaded, TimeSpan ReadyFor)
{
    /// <summary>Infers the state from the pod's status. Returns null unless the kubelet reports the server as ready.</summary>
    /// <param name="filesWrittenAt">The time at which the operator last wrote any of the files, or null if no files exist.</param>
    public static AssumedServer? Infer(V1Pod pod, ReplicaLive replica, DateTime? filesWrittenAt, DateTimeOffset now)
    {
        if (replica is not { Running: true, Ready: true, Terminating: false })
        {
            return null;
        }

        var readySince = pod.Status.Conditions?.FirstOrDefault(condition => condition.Type == "Ready")?.LastTransitionTime;

        // A pod that another operator created does not mount the files that this operator wrote.
        var isOwnPod = replica.TemplateHash is not null;
        var hasLoadedFiles = isOwnPod && LocalServer.HasHadTimeToLoadFiles(pod, filesWrittenAt, now);
        return new(pod.GetLabel("app.kubernetes.io/version") ?? "unknown", hasLoadedFiles, (now - readySince) ?? TimeSpan.Zero);
    }
}
