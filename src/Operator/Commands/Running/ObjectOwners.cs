using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>
/// Finds the operator that manages a live cluster. The owner label on the cluster's StatefulSets or DaemonSets contains only a hash of the
/// operator ID. To find the matching ID, this class lists the ConfigMaps in which operators record their accepted Git revisions. The name
/// of each ConfigMap contains an operator ID.
/// </summary>
internal static partial class ObjectOwners
{
    private const string Owned = $"{ObjectLabels.Owner},{ObjectLabels.Cluster}";

    /// <param name="namespace">The namespace of the operators.</param>
    /// <returns>
    /// The operator ID for each cluster. A cluster is omitted if it does not exist or its operator is not found in the namespace.
    /// </returns>
    public static async Task<IReadOnlyDictionary<ClusterKey, string>> FindAsync(
        IKubernetes client,
        string @namespace,
        IEnumerable<ClusterKey> clusters,
        CancellationToken cancellationToken
    )
    {
        var found = new Dictionary<ClusterKey, string>();
        var ids = await FindIdsAsync(client, @namespace, cancellationToken);
        if (ids.Count == 0)
        {
            return found;
        }

        foreach (var space in clusters.GroupBy(cluster => cluster.Namespace))
        {
            var sets = await ListAsync(
                () => client.AppsV1.ListNamespacedStatefulSetAsync(space.Key, labelSelector: Owned, cancellationToken: cancellationToken),
                list => list.Items
            );
            Add(space, sets);
            var others = space.Where(cluster => !found.ContainsKey(cluster)).ToList();
            if (others.Count > 0)
            {
                // A PrometheusAgent that runs on every node has a DaemonSet instead of a StatefulSet.
                sets = await ListAsync(
                    () => client.AppsV1.ListNamespacedDaemonSetAsync(space.Key, labelSelector: Owned, cancellationToken: cancellationToken),
                    list => list.Items
                );
                Add(others, sets);
            }
        }

        return found;

        void Add(IEnumerable<ClusterKey> wanted, IReadOnlyCollection<IMetadata<V1ObjectMeta>> sets)
        {
            foreach (var cluster in wanted)
            {
                if (
                    sets.FirstOrDefault(set => set.GetLabel(ObjectLabels.Cluster) == cluster.Name && IsOf(set, cluster.Domain)) is { } own
                    && ids.TryGetValue(own.GetLabel(ObjectLabels.Owner), out var id)
                )
                {
                    found[cluster] = id;
                }
            }
        }
    }

    /// <summary>
    /// Returns true if an object belongs to the given workload type. Hyphens in the application label are ignored because a PrometheusAgent
    /// is labeled <c>prometheus-agent</c>.
    /// </summary>
    public static bool IsOf(IMetadata<V1ObjectMeta> item, string domain) =>
        item.GetLabel(ObjectLabels.Application)?.Replace("-", "", StringComparison.Ordinal) == domain;

    /// <returns>The operator IDs, keyed by the value of their owner label.</returns>
    private static async Task<IReadOnlyDictionary<string, string>> FindIdsAsync(
        IKubernetes client,
        string @namespace,
        CancellationToken cancellationToken
    )
    {
        var maps = await ListAsync(
            () => client.CoreV1.ListNamespacedConfigMapAsync(@namespace, cancellationToken: cancellationToken),
            list => list.Items
        );
        return maps.Select(map => Revisions().Match(map.Metadata.Name))
            .Where(match => match.Success)
            .Select(match => match.Groups["id"].Value)
            .Distinct()
            .ToDictionary(id => new OwnerId(id).Label);
    }

    /// <summary>
    /// Lists objects, or returns an empty list if the API server rejects the request. Missing permissions are reported later, when the
    /// clusters are observed.
    /// </summary>
    private static async Task<IReadOnlyCollection<IMetadata<V1ObjectMeta>>> ListAsync<T>(
        Func<Task<T>> list,
        Func<T, IEnumerable<IMetadata<V1ObjectMeta>>> items
    )
    {
        try
        {
            return [.. items(await list())];
        }
        catch (HttpOperationException)
        {
            return [];
        }
    }

    /// <summary>Matches the name of the ConfigMap in which an operator or shard records its accepted revisions.</summary>
    [GeneratedRegex(@"^gitops-operator-(?<id>.+?)(-shard-\d+)?-revisions$")]
    private static partial Regex Revisions();
}
