using System.Text.Json;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Monitoring.Rendering;

/// <summary>
/// Renders the metadata, Secrets and governing Service that every kind of server has. The objects have no owner references, so uninstalling
/// the operator does not delete data or stop servers.
/// </summary>
public static class ServerObjects
{
    /// <summary>The annotation that stores the digest of the files that the operator wrote to a Secret or ConfigMap.</summary>
    public const string DigestAnnotation = "gitops-operator.dev/files-digest";

    /// <summary>
    /// Returns the hash of the manifest's spec. The hash must remain stable across operator versions, so it omits
    /// <c>retentionPercentage</c>, which older versions drop. That field affects only the configuration file. The hash also omits
    /// the deletion settings, which affect no object.
    /// </summary>
    public static string ComputeDesiredHash(ServersDesired desired) => ComputeHashWithout(desired.Spec, "retentionPercentage");

    /// <summary>Also omits the fields for a deletion, which change no pod.</summary>
    public static string ComputeHashWithout(SpecNode spec, string omittedField)
    {
        var fields = JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(spec.ToString())!;
        foreach (var name in ClusterManifest.DeletionFields.Add(omittedField))
        {
            fields.Remove(name);
        }

        return RenderedHash.Hash(CanonicalJson.Serialize(JsonSerializer.SerializeToElement(fields)));
    }

    /// <summary>Returns the PVC template for the replicas, or null if they use ephemeral storage such as an emptyDir.</summary>
    public static ClaimTemplate? GetClaimTemplate(ServersDesired desired) =>
        ClaimTemplate.FromClaim(StorageFields.RenderClaim(desired.Spec["storage"], desired.Names.ClaimTemplate, desired.OmitsStorageClass));

    public static string GetServiceName(ServersDesired desired) =>
        desired.Spec["serviceName"].NonEmptyText ?? desired.Names.GoverningService;

    public static V1ObjectMeta RenderMetadata(ServersDesired desired, string name, string? digest = null)
    {
        var annotations = new Dictionary<string, string>
        {
            [ObjectLabels.PathAnnotation] = desired.Source.Entry.Path,
            [ObjectLabels.RepositoryAnnotation] = desired.Repository,
        };
        if (digest is not null)
        {
            annotations[DigestAnnotation] = digest;
        }

        return new()
        {
            Name = name,
            NamespaceProperty = desired.Cluster.Namespace,
            Labels = new Dictionary<string, string>
            {
                [ObjectLabels.Instance] = desired.Cluster.Name,
                [ObjectLabels.ManagedBy] = ObjectLabels.FieldManager,
                [ObjectLabels.Application] = desired.Names.Application,
                [ObjectLabels.Cluster] = desired.Cluster.Name,
                [ObjectLabels.Owner] = desired.Owner.Label,
            },
            Annotations = annotations,
        };
    }

    public static V1Secret RenderSecret(V1ObjectMeta metadata, Dictionary<string, byte[]> data) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = metadata,
            Type = "Opaque",
            Data = data,
        };

    /// <param name="annotations">Further annotations. An annotation whose value is null is omitted.</param>
    public static V1Secret RenderStateSecret(
        ServersDesired desired,
        ServersLive live,
        Dictionary<string, byte[]> data,
        params (string Key, string? Value)[] annotations
    )
    {
        var metadata = RenderMetadata(desired, desired.Names.ConfirmedSecret, live.Confirmed?.Digest ?? "none");
        var allAnnotations = annotations
            .Append((HeldChange.Annotation, live.HeldChange?.Serialize()))
            .Append((ObjectLabels.DesiredHashAnnotation, live.ReachedHash));
        foreach (var (key, value) in allAnnotations)
        {
            if (value is not null)
            {
                metadata.Annotations[key] = value;
            }
        }

        return RenderSecret(metadata, data);
    }

    /// <summary>
    /// Renders the headless Service that provides a DNS name for every replica, without its hash. All servers of one kind in a namespace
    /// share the Service, so the Service has no instance-specific metadata.
    /// </summary>
    /// <param name="markerLabelKey">The label that prometheus-operator sets on the Service, such as <c>operated-prometheus</c>.</param>
    public static V1Service RenderGoverningService(ServersDesired desired, string markerLabelKey, IList<V1ServicePort> ports) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Service",
            Metadata = new V1ObjectMeta
            {
                Name = desired.Names.GoverningService,
                NamespaceProperty = desired.Cluster.Namespace,
                Labels = new Dictionary<string, string>
                {
                    ["managed-by"] = ObjectLabels.FieldManager,
                    [markerLabelKey] = "true",
                    [ObjectLabels.Owner] = desired.Owner.Label,
                },
                Annotations = new Dictionary<string, string>(),
            },
            Spec = new V1ServiceSpec
            {
                ClusterIP = "None",
                Selector = new Dictionary<string, string> { [ObjectLabels.Application] = desired.Names.Application },
                Ports = ports,
            },
        };

    public static V1ServicePort RenderServicePort(string name, int port, string protocol, IntOrString target) =>
        new()
        {
            Name = name,
            Port = port,
            Protocol = protocol,
            TargetPort = target,
        };
}
