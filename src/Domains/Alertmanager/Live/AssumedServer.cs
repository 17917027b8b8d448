using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>
/// What is taken for so of an Alertmanager that answers inside its pod alone: that it serves is what the kubelet says; that it runs what is
/// published, and has found the others, follows from nothing but the time that it has had.
/// </summary>
internal static class AssumedServer
{
    /// <summary>Gossip settles within ten seconds, and Alertmanager looks for others every ten (cluster/cluster.go).</summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(30);

    /// <param name="published">Hash of the configuration that lies in Kubernetes; null where there is none.</param>
    /// <param name="writtenAt">When it was written there.</param>
    /// <param name="others">Addresses of all members.</param>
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
            // A pod that is not of our making reads what is not ours.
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
