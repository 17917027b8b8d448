using System.Runtime.CompilerServices;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Specs.Values;
using k8s;

namespace GitOpsOperator.Operator.Applied;

/// <summary>Stores each <see cref="AppliedRecord"/> in a ConfigMap in its cluster's namespace.</summary>
/// <param name="account">The service account to impersonate, or null.</param>
internal sealed class AppliedRecords(OwnedObjects objects, OwnerId owner, string? account)
{
    private const string RecordKey = "record.json";

    private const string UidKey = "configMapUid";

    private const string Suffix = "-applied";

    private readonly ConditionalWeakTable<V1ConfigMap, StrongBox<AppliedRecord?>> _parsedRecords = [];

    public ViewAge? AgeIfStale => objects.View.AgeIfStale;

    /// <summary>Omits the damaged records.</summary>
    public Dictionary<ClusterKey, AppliedRecord> ReadAll() =>
        objects
            .View.ConfigMaps.Objects.Values.Where(configMap => configMap.Name().EndsWith(Suffix, StringComparison.Ordinal))
            .Select(configMap => _parsedRecords.GetValue(configMap, _ => new(Parse(configMap, owner))).Value)
            .OfType<AppliedRecord>()
            .ToDictionary(record => record.Cluster);

    /// <summary>Returns the reason why the cluster's ConfigMap is no record, or null if it is intact or missing.</summary>
    public string? FindDamage(ClusterKey cluster) =>
        objects.View.ConfigMaps.Find(cluster.Namespace, GetKey(cluster).Name) is { } configMap && Parse(configMap, owner) is null
            ? $"ConfigMap {configMap.Name()} contains no valid record of the applied object"
            : null;

    public static AppliedRecord? Parse(V1ConfigMap configMap, OwnerId owner)
    {
        if (!Ownership.IsOwned(configMap.Metadata, owner) || ReadEntry(configMap, RecordKey) is not { } json)
        {
            return null;
        }

        try
        {
            // A record must not name a cluster in another namespace.
            var record = KubernetesJson.Deserialize<AppliedRecord>(json);
            var isInPlace =
                record is { Resource: { Metadata: not null, Spec: not null } } && GetKey(record.Cluster) == ObjectKey.From(configMap);
            return isInPlace ? record with { IsRestored = ReadEntry(configMap, UidKey) != configMap.Uid() } : null;
        }
        catch (Exception exception) when (StoredJson.IsContentError(exception))
        {
            // As without a record, a deletion stops nothing, and an existing object is recorded again.
            return null;
        }
    }

    public async Task WriteIfChangedAsync(AppliedRecord record, CancellationToken cancellationToken)
    {
        var key = GetKey(record.Cluster);
        var json = KubernetesJson.Serialize(record);
        ObjectMetadata.Current = ObjectMetadata.FromManifest(record.Cluster, record.Resource.Metadata.Annotations);

        // A new ConfigMap needs a second write to contain its own UID.
        for (var writeCount = 0; writeCount < 2; writeCount++)
        {
            var live = objects.View.ConfigMaps.Find(key.Namespace, key.Name);
            if (live is not null && ReadEntry(live, RecordKey) == json && ReadEntry(live, UidKey) == live.Uid())
            {
                return;
            }

            var configMap = new V1ConfigMap
            {
                ApiVersion = V1ConfigMap.KubeApiVersion,
                Kind = V1ConfigMap.KubeKind,
                Metadata = new()
                {
                    Name = key.Name,
                    NamespaceProperty = key.Namespace,
                    Labels = new Dictionary<string, string>
                    {
                        [ObjectLabels.Owner] = owner.Label,
                        [ObjectLabels.Application] = ObjectLabels.FieldManager,
                    },
                },
                Data = new Dictionary<string, string> { [RecordKey] = json, [UidKey] = live?.Uid() ?? "" },
            };
            await Impersonation.RunAsync(account, () => objects.ApplyAsync(objects.Kinds.ConfigMaps, configMap, cancellationToken));
        }
    }

    public Task DeleteAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        Impersonation.RunAsync(account, () =>
            objects.DeleteAsync(objects.Kinds.ConfigMaps, GetKey(cluster), owner, uid: null, cancellationToken)
        );

    public static ObjectKey GetKey(ClusterKey cluster) => new(cluster.Namespace, $"{cluster.Domain}-{cluster.Name}{Suffix}");

    private static string? ReadEntry(V1ConfigMap configMap, string key) =>
        configMap.Data is { } data && data.TryGetValue(key, out var value) ? value : null;
}
