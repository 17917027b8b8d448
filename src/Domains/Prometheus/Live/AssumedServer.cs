using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>The markers of the files that are stored in Kubernetes for a shard.</summary>
/// <param name="WrittenAt">The time of the most recent write, according to the API server's clock.</param>
public sealed record PublishedFiles(
    string? ConfigurationDigest,
    string? ConfigurationGeneration,
    ImmutableSortedSet<string> RuleMarks,
    DateTime? WrittenAt
)
{
    /// <summary>The markers of the separate job files.</summary>
    public ImmutableSortedSet<string> JobMarks { get; init; } = [];
}

/// <summary>
/// Infers the state of a process that listens only on loopback and cannot be queried. Readiness comes from the kubelet. The process is
/// assumed to have loaded the published files once enough time has passed.
/// </summary>
internal static class AssumedServer
{
    /// <summary>The time that Prometheus needs to discover its targets. The same value is used for processes that can be queried.</summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(15);

    public static PrometheusProcess? Infer(V1Pod pod, ReplicaLive replica, PublishedFiles published, DateTimeOffset now)
    {
        if (replica is not { Running: true, Ready: true, Terminating: false })
        {
            return null;
        }

        // A pod that this operator did not create mounts different files.
        var hasLoaded = replica.TemplateHash is not null && LocalServer.HasLoaded(pod, published.WrittenAt, now);
        return new(
            pod.GetLabel("app.kubernetes.io/version") ?? "unknown",
            Ready: true,
            hasLoaded ? published.ConfigurationDigest : null,
            hasLoaded ? published.RuleMarks : [],
            ReloadSucceeded: true,
            RuleGroups: 0
        )
        {
            IsAssumed = true,
            ConfigurationGeneration = hasLoaded ? published.ConfigurationGeneration : null,
            JobMarks = hasLoaded ? published.JobMarks : [],
            HasSettled = now - pod.Status.Conditions.First(condition => condition.Type == "Ready").LastTransitionTime >= Settle,
        };
    }
}
