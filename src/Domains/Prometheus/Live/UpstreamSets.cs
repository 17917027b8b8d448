using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Reads the StatefulSets and DaemonSets of a Prometheus that prometheus-operator created or has taken back from this operator. This
/// operator must not modify a workload while prometheus-operator manages the workload. The Prometheus or PrometheusAgent object in the
/// Kubernetes cluster shows whether prometheus-operator is still managing the workload.
/// </summary>
public sealed class UpstreamSets(IKubernetes client)
{
    private static readonly OtherOperator ServerOperator = new(
        "prometheus-operator",
        "monitoring.coreos.com",
        "v1",
        "Prometheus",
        "prometheuses",
        Mark: "prometheus-operator-input-hash"
    );

    private static readonly OtherOperator AgentOperator = ServerOperator with
    {
        Version = "v1alpha1",
        Kind = "PrometheusAgent",
        Plural = "prometheusagents",
    };

    /// <summary>
    /// Returns the reason that prometheus-operator's workloads cannot be adopted yet, or null if adoption is not blocked.
    /// </summary>
    public static Blocker? Blocks(PrometheusLive live) =>
        OperatorFor(live.Cluster)
            .Blocks(
                live.OtherOperator,
                live.Cluster.Namespace,
                live.Cluster.Name,
                string.Join(
                    ", ",
                    live.Shards.Where(shard => shard.Set is { IsOthers: true })
                        .Select(shard => live.Names.Shard(shard.Index))
                        .Concat(live.OtherMode.Where(set => set.IsOthers).Select(set => $"{set.Kind} {set.Name}"))
                )
            );

    /// <summary>Returns true if prometheus-operator created the object.</summary>
    public static bool Made(ClusterKey cluster, IKubernetesObject<V1ObjectMeta> item) => OperatorFor(cluster).Made(item.Metadata);

    /// <summary>Reads a StatefulSet or DaemonSet from the API server. Returns null if the workload no longer exists.</summary>
    /// <param name="kind">The workload kind: StatefulSet or DaemonSet.</param>
    public Task<OperatedSet?> ReadAsync(ClusterKey cluster, string kind, string name, CancellationToken cancellationToken) =>
        kind == NodeSet.Kind
            ? OperatorFor(cluster)
                .ReadAsync(
                    client,
                    cluster.Namespace,
                    async () =>
                        NodeSet.AsStatefulSet(
                            await client.AppsV1.ReadNamespacedDaemonSetAsync(name, cluster.Namespace, cancellationToken: cancellationToken)
                        ),
                    cluster.Name,
                    cancellationToken
                )
            : OperatorFor(cluster).ReadAsync(client, cluster.Namespace, name, cluster.Name, cancellationToken);

    /// <inheritdoc cref="OtherOperator.HasMadeSecretAsync"/>
    public Task<bool> HasMadeSecretAsync(ClusterKey cluster, string name, CancellationToken cancellationToken) =>
        OperatorFor(cluster).HasMadeSecretAsync(client, cluster.Namespace, name, cancellationToken);

    private static OtherOperator OperatorFor(ClusterKey cluster) =>
        PrometheusMode.FromKey(cluster).IsAgent ? AgentOperator : ServerOperator;
}
