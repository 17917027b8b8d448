using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>
/// Infers the status of an Alertmanager that listens only on localhost. Readiness comes from the kubelet. After a delay, the process is
/// assumed to have loaded the published configuration and joined its peers.
/// </summary>
internal static class AssumedServer
{
    /// <summary>
    /// The time allowed for joining the peers. Gossip settles within ten seconds, and Alertmanager searches for peers every ten seconds
    /// (cluster/cluster.go).
    /// </summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(30);

    /// <param name="published">The hash of the published configuration, or null if no configuration is published.</param>
    /// <param name="writtenAt">The time at which the configuration was published.</param>
    /// <param name="others">The addresses of all replicas.</param>
    public static AlertmanagerProcess? Infer(
        V1Pod pod,
        ReplicaLive replica,
        long? published,
        DateTime? writtenAt,
        ImmutableSortedSet<string> others,
        DateTimeOffset now
    )
    {
        if (replica is not { Running: true, Ready: true, Terminating: false })
        {
            return null;
        }

        return new(
            pod.GetLabel("app.kubernetes.io/version") ?? "unknown",
            // A pod that another operator created does not mount the configuration that this operator published.
            replica.TemplateHash
                is not null
            && LocalServer.HasLoaded(pod, writtenAt, now)
                ? published ?? 0
                : 0,
            ReloadSucceeded: true,
            others
        )
        {
            IsAssumed = true,
            HasSettled = now - pod.Status.Conditions.First(condition => condition.Type == "Ready").LastTransitionTime >= Settle,
        };
    }
}
