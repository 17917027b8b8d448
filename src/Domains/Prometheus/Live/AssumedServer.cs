using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>The digest and generation markers of a shard's files, as currently stored in Secrets and ConfigMaps.</summary>
/// <param name="WrittenAt">The time of the most recent write, according to the API server's clock.</param>
public sealed record PublishedFiles(
    string? ConfigurationDigest,
    string? ConfigurationGeneration,
    ImmutableSortedSet<string> RuleMarks,
    DateTime? WrittenAt
)
{
    /// <summary>The digest markers of the scrape job files, which hold the jobs that do not fit into the configuration Secret.</summary>
    public ImmutableSortedSet<string> JobMarks { get; init; } = [];
}

/// <summary>
/// Infers the state of a Prometheus process that listens only on loopback and cannot be queried. Readiness comes from the kubelet. After a
/// delay, the process is assumed to have loaded the files that the operator last wrote.
/// </summary>
internal static class AssumedServer
{
    /// <summary>
    /// The time that Prometheus needs to discover its targets. <c>ReplicaObserver</c> uses the same value for processes that can be
    /// queried.
    /// </summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(15);

    public static PrometheusProcess? Infer(V1Pod pod, ReplicaLive replica, PublishedFiles published, DateTimeOffset now)
    {
        if (replica is not { Running: true, Ready: true, Terminating: false })
        {
            return null;
        }

        // If this operator did not create the pod, the pod does not mount the files that this operator wrote.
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
