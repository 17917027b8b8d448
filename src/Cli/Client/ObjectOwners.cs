using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Cli.Client;

/// <summary>
/// Finds the operator that manages a live cluster. The owner label on the cluster's StatefulSets or DaemonSets contains only a hash of the
/// operator ID. To find the matching ID, this class lists the ConfigMaps in which operators record their accepted Git revisions. The name
/// of each ConfigMap contains an operator ID.
/// </summary>
internal static partial class ObjectOwners
{
    private const string Selector = $"{ObjectLabels.Owner},{ObjectLabels.Cluster}";

    /// <param name="namespace">The namespace of the operators.</param>
    /// <returns>
    /// The operator ID for each cluster. A cluster is omitted if it does not exist or its operator is not found in the namespace.
    /// </returns>
    public static async Task<IReadOnlyDictionary<ClusterKey, string>> FindOperatorIdsAsync(
        IKubernetes client,
        string @namespace,
        IEnumerable<ClusterKey> clusters,
        CancellationToken cancellationToken
    )
    {
        // A forbidden list counts as empty. Missing permissions are reported later, when the clusters are observed.
        var idsByCluster = new Dictionary<ClusterKey, string>();
        var idsByLabel = await ReadOperatorIdsByLabelAsync(client, @namespace, cancellationToken);
        if (idsByLabel.Count == 0)
        {
            return idsByCluster;
        }

        foreach (var namespaceClusters in clusters.GroupBy(cluster => cluster.Namespace))
        {
            var statefulSets = await client
                .AppsV1.ListNamespacedStatefulSetAsync(namespaceClusters.Key, labelSelector: Selector, cancellationToken: cancellationToken)
                .ReturnNullOnStatusAsync(HttpStatusCode.Forbidden);
            AddOperatorIds(idsByCluster, namespaceClusters, statefulSets?.Items, idsByLabel);
            if (!namespaceClusters.All(idsByCluster.ContainsKey))
            {
                // A PrometheusAgent that runs on every node has a DaemonSet instead of a StatefulSet.
                var daemonSets = await client
                    .AppsV1.ListNamespacedDaemonSetAsync(
                        namespaceClusters.Key,
                        labelSelector: Selector,
                        cancellationToken: cancellationToken
                    )
                    .ReturnNullOnStatusAsync(HttpStatusCode.Forbidden);
                AddOperatorIds(idsByCluster, namespaceClusters, daemonSets?.Items, idsByLabel);
            }
        }

        return idsByCluster;
    }

    private static void AddOperatorIds(
        Dictionary<ClusterKey, string> idsByCluster,
        IEnumerable<ClusterKey> clusters,
        IEnumerable<IMetadata<V1ObjectMeta>>? workloads,
        Dictionary<string, string> idsByLabel
    )
    {
        foreach (var cluster in clusters)
        {
            var workload = workloads?.FirstOrDefault(candidate => BelongsToCluster(candidate, cluster));
            if (workload is not null && idsByLabel.TryGetValue(workload.GetLabel(ObjectLabels.Owner), out var operatorId))
            {
                idsByCluster.TryAdd(cluster, operatorId);
            }
        }
    }

    private static bool BelongsToCluster(IMetadata<V1ObjectMeta> workload, ClusterKey cluster) =>
        workload.GetLabel(ObjectLabels.Cluster) == cluster.Name && BelongsToDomain(workload, cluster.Domain);

    /// <summary>
    /// Returns true if an object belongs to the given workload type. Hyphens in the application label are ignored because a PrometheusAgent
    /// is labeled <c>prometheus-agent</c>.
    /// </summary>
    public static bool BelongsToDomain(IMetadata<V1ObjectMeta> resource, string domain) =>
        resource.GetLabel(ObjectLabels.Application)?.Replace("-", "", StringComparison.Ordinal) == domain;

    private static async Task<Dictionary<string, string>> ReadOperatorIdsByLabelAsync(
        IKubernetes client,
        string @namespace,
        CancellationToken cancellationToken
    )
    {
        var request = client.CoreV1.ListNamespacedConfigMapAsync(@namespace, cancellationToken: cancellationToken);
        var configMaps = (await request.ReturnNullOnStatusAsync(HttpStatusCode.Forbidden))?.Items ?? [];
        return configMaps
            .Select(configMap => RevisionsNameRegex().Match(configMap.Metadata.Name))
            .Where(match => match.Success)
            .Select(match => match.Groups["id"].Value)
            .Distinct()
            .ToDictionary(id => new OwnerId(id).Label);
    }

    /// <summary>Matches the name of the ConfigMap in which an operator or shard records its accepted revisions.</summary>
    [GeneratedRegex(@"^gitops-operator-(?<id>.+?)(-shard-\d+)?-revisions$")]
    private static partial Regex RevisionsNameRegex();
}
