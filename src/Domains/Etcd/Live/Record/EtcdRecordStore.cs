using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;
using k8s;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>Writes cluster records with compare-and-swap, so that at most one of two competing operators can proceed.</summary>
/// <param name="writer">The name of this operator process, which is stored in an annotation on the record ConfigMap.</param>
public sealed class EtcdRecordStore(IKubernetes client, string writer)
{
    public const string WriterAnnotation = "gitops-operator.dev/written-by";

    /// <summary>
    /// The annotation that identifies a second operator that also writes the cluster's record ConfigMap. The next update of the ConfigMap
    /// removes this annotation.
    /// </summary>
    public const string ContenderAnnotation = "gitops-operator.dev/also-written-by";

    /// <param name="contender">The other operator to notify of a write conflict, or null if there is no conflict.</param>
    /// <param name="version">The resourceVersion of the record to replace, or null to create the record.</param>
    /// <returns>The written ConfigMap, or null if another writer changed the record first.</returns>
    public async Task<V1ConfigMap?> TryWriteAsync(
        ClusterKey cluster,
        OwnerId owner,
        EtcdRecord record,
        string? version,
        string? contender,
        CancellationToken cancellationToken
    )
    {
        var configMap = Render(cluster, owner, record, writer);
        if (contender is not null)
        {
            configMap.Metadata.Annotations[ContenderAnnotation] = contender;
        }

        return await new RecordStore(client).TryWriteAsync(configMap, version, cancellationToken);
    }

    internal static V1ConfigMap Render(ClusterKey cluster, OwnerId owner, EtcdRecord record, string writer) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new V1ObjectMeta
            {
                Name = new EtcdNames(cluster).Record,
                NamespaceProperty = cluster.Namespace,
                Labels = new Dictionary<string, string>
                {
                    ["app.kubernetes.io/managed-by"] = ObjectLabels.FieldManager,
                    [ObjectLabels.Cluster] = cluster.Name,
                    [ObjectLabels.Owner] = owner.Label,
                },
                Annotations = PruneProtection.WithProtectionAnnotations([new(WriterAnnotation, writer)]),
            },
            Data = new Dictionary<string, string> { [EtcdRecordJson.Key] = EtcdRecordJson.Serialize(record) },
        };
}
