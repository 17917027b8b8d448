using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// StatefulSets and DaemonSets that prometheus-operator has made of the same document, and that it has taken back. They are nobody's to
/// change while it looks after them; its object of kind Prometheus or PrometheusAgent says whether it does.
/// </summary>
public sealed class UpstreamSets(IKubernetes client)
{
    private static readonly OtherOperator OfServers = new(
        "prometheus-operator",
        "monitoring.coreos.com",
        "v1",
        "Prometheus",
        "prometheuses",
        Mark: "prometheus-operator-input-hash"
    );

    private static readonly OtherOperator OfAgents = OfServers with
    {
        Version = "v1alpha1",
        Kind = "PrometheusAgent",
        Plural = "prometheusagents",
    };

    /// <summary>Why nothing is done to them; null where nothing is in the way.</summary>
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

    /// <summary>Whether it has made an object of a Prometheus.</summary>
    public static bool Made(ClusterKey cluster, IKubernetesObject<V1ObjectMeta> item) => OperatorFor(cluster).Made(item.Metadata);

    /// <summary>Null where it is gone.</summary>
    /// <param name="kind">StatefulSet or DaemonSet.</param>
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

    private static OtherOperator OperatorFor(ClusterKey cluster) => PrometheusMode.FromKey(cluster).IsAgent ? OfAgents : OfServers;
}
