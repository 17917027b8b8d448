using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>What lies in Kubernetes for a shard to run.</summary>
/// <param name="WrittenAt">By the API server's clock, whichever was written last.</param>
public sealed record PublishedFiles(
    string? ConfigurationDigest,
    string? ConfigurationGeneration,
    ImmutableSortedSet<string> RuleMarks,
    DateTime? WrittenAt
)
{
    /// <summary>The marks of the job files beside the configuration.</summary>
    public ImmutableSortedSet<string> JobMarks { get; init; } = [];
}

/// <summary>
/// What is taken for so of a process that answers inside its pod alone: that it serves is what the kubelet says, and that it runs the
/// published files follows from nothing but the time that it has had to load them.
/// </summary>
internal static class AssumedServer
{
    /// <summary>As for any other: until its targets are found.</summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(15);

    public static PrometheusProcess? Infer(V1Pod pod, ReplicaLive replica, PublishedFiles published, DateTimeOffset now)
    {
        if (replica is not { Running: true, Ready: true, Terminating: false })
        {
            return null;
        }

        // A pod that is not of our making reads files that are not ours.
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
