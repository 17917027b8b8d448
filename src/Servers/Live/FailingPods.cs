using System.Collections.Concurrent;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Servers.Live;

/// <summary>
/// Distinguishes a pod that will not recover by itself from a pod that is being rescheduled or is slow to start. A running server never
/// fails merely because it is not ready, since Prometheus can replay its data for a long time.
/// </summary>
/// <param name="container">The name of the server container.</param>
public sealed class FailingPods(string container, TimeProvider time)
{
    /// <summary>A node reboot causes one restart, so only a second restart shows a crash loop.</summary>
    private const int CrashLoopRestarts = 2;

    /// <summary>The limit for a container that has exited or cannot be started, for example because its image cannot be pulled.</summary>
    private static readonly TimeSpan ErrorLimit = TimeSpan.FromMinutes(1);

    /// <summary>The limit for a pod without a node. A cluster autoscaler needs a few minutes to add a node during a drain.</summary>
    private static readonly TimeSpan SchedulingLimit = TimeSpan.FromMinutes(5);

    /// <summary>The limit for mounting volumes. Kubernetes waits six minutes before it detaches a volume from a lost node.</summary>
    private static readonly TimeSpan CreationLimit = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, Outage> _outages = [];

    /// <summary>The UIDs of the pods that were down when they were last observed.</summary>
    public IEnumerable<string> Known => _outages.Keys;

    public void Forget(string podUid) => _outages.TryRemove(podUid, out _);

    /// <summary>Records an observation of a pod, and returns whether its server keeps crashing or cannot be started.</summary>
    public bool Observe(V1Pod pod)
    {
        var server = pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == container);
        if (server?.Ready == true || pod.Metadata.DeletionTimestamp is not null || PodMessages.IsNodeSilent(pod))
        {
            Forget(pod.Metadata.Uid);
            return false;
        }

        var limit = FindLimit(pod, server);
        var restarts = server?.RestartCount ?? 0;
        var now = time.GetTimestamp();
        var outage = _outages.AddOrUpdate(
            pod.Metadata.Uid,
            new Outage(restarts, limit, now),
            (_, known) => limit is null || limit == known.Limit ? known : known with { Limit = limit, Since = now }
        );
        return restarts - outage.Restarts >= CrashLoopRestarts || time.GetElapsedTime(outage.Since, now) >= limit;
    }

    /// <summary>Returns how long the pod's current problem may last, or null if the pod shows no problem.</summary>
    private static TimeSpan? FindLimit(V1Pod pod, V1ContainerStatus? server)
    {
        if (server?.State?.Running is not null)
        {
            return null;
        }

        var initial = pod.Status?.InitContainerStatuses ?? [];
        if (server?.State?.Terminated is not null || initial.Append(server).Any(HasError))
        {
            return ErrorLimit;
        }

        if (pod.Status?.Conditions?.Any(condition => condition is { Type: "PodScheduled", Status: "False" }) == true)
        {
            return SchedulingLimit;
        }

        return initial.Any(status => status.State?.Running is not null) ? null : CreationLimit;
    }

    private static bool HasError(V1ContainerStatus? status) =>
        status?.State is { Terminated.ExitCode: not 0 } or { Waiting.Reason: not (null or "ContainerCreating" or "PodInitializing") };

    /// <param name="Restarts">The server's restart count when the outage was first observed.</param>
    /// <param name="Since">The time at which the problem that <c>Limit</c> applies to was first observed.</param>
    private sealed record Outage(int Restarts, TimeSpan? Limit, long Since);
}
