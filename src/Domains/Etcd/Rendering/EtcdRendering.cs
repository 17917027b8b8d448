using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Renders the Kubernetes objects of an etcd cluster. Each method is a pure function of the desired state. The objects have no owner
/// references, so uninstalling the operator never garbage-collects an object that stores or serves data.
/// </summary>
public static partial class EtcdRendering
{
    /// <summary>The spec fields that apply to the cluster as a whole and do not affect a member's StatefulSet.</summary>
    private static readonly string[] ClusterWideFields =
    [
        "size",
        "suspend",
        "mode",
        "rolloutPolicy",
        "deletionPolicy",
        "deleteVolumes",
        "grace",
        "clientService",
        "networkPolicy",
        "auth",
        "backup",
        "restore",
        "importFrom",
        "maintenance",
        "hibernate",
    ];

    /// <summary>Returns the hash of a member's StatefulSet, which is independent of the voter label.</summary>
    /// <remarks><c>HashOf</c> ignores annotations, so any pod annotations from the manifest are added to the hash separately.</remarks>
    public static string StatefulSetHash(EtcdTarget desired, int index) => StatefulSetHash(desired, BareStatefulSet(desired, index));

    private static string StatefulSetHash(EtcdTarget desired, V1StatefulSet bare)
    {
        var hash = HashOf(bare);
        hash = desired.Spec.Pods.Annotations is EtcdPodSettings.Nothing or "" ? hash : Hash($"{hash} {desired.Spec.Pods.Annotations}");
        return desired.Transport.Trust is { } trust ? Hash($"{hash} {trust}") : hash;
    }

    /// <summary>
    /// Returns the hash of the manifest fields that affect a member. The hash is stable across operator versions, because a newly
    /// introduced field is included only when the manifest sets that field.
    /// </summary>
    /// <remarks>
    /// During a migration to or from TLS, members can have different hashes for the same manifest. The hash includes the trust bundle. The
    /// hash excludes certificate lifetimes and subject alternative names, because changing them does not require a restart.
    /// </remarks>
    public static string DesiredHash(EtcdTarget desired, int index)
    {
        var fields = JsonNode.Parse(EtcdSpecFields.Write(desired.Spec))!.AsObject();
        foreach (var name in ClusterWideFields)
        {
            fields.Remove(name);
        }

        fields.Remove("tls");
        if (desired.Transport is { Trust: { } trust } transport)
        {
            fields["tls"] = $"{transport.Clients} {transport.HasPeerCertificates} {transport.IsEncrypted(index)} {trust}";
        }

        return Hash(CanonicalJson.Serialize(JsonSerializer.SerializeToElement(fields)));
    }

    /// <param name="minAvailable">The minAvailable of the PodDisruptionBudget, or null to omit the budget.</param>
    public static SharedObjectsLive SharedHashes(EtcdTarget desired, int? minAvailable) =>
        new(
            HashOf(BarePeerService(desired)),
            ClientServiceHash(desired),
            minAvailable is { } least ? HashOf(BareDisruptionBudget(desired, least)) : null
        );

    private static Dictionary<string, string> ClusterLabels(EtcdTarget desired) =>
        EtcdLabels.OfCluster(desired.Cluster.Name, desired.Owner.Label);

    private static Dictionary<string, string> MemberLabels(EtcdTarget desired, int index) =>
        new(ClusterLabels(desired)) { [ObjectLabels.Member] = new EtcdNames(desired.Cluster).Member(index) };

    /// <summary>
    /// Returns the selector for a cluster's pods. It contains only identifying labels, because a StatefulSet's selector is immutable.
    /// </summary>
    private static Dictionary<string, string> ClusterSelector(EtcdTarget desired) =>
        new() { [ObjectLabels.Application] = EtcdLabels.Application, [ObjectLabels.Cluster] = desired.Cluster.Name };

    private static Dictionary<string, string> VoterSelector(EtcdTarget desired) =>
        new(ClusterSelector(desired)) { [ObjectLabels.Role] = EtcdNames.VoterRole };

    /// <param name="annotations">Additional annotations from the manifest, as a JSON object.</param>
    private static V1ObjectMeta Metadata(EtcdTarget desired, string name, Dictionary<string, string> labels, string? annotations = null)
    {
        var all = annotations is null ? [] : Mapping(annotations);
        all[ObjectLabels.PathAnnotation] = desired.Source.Path;
        all[ObjectLabels.RepositoryAnnotation] = desired.Repository;
        return new()
        {
            Name = name,
            NamespaceProperty = desired.Cluster.Namespace,
            Labels = labels,
            Annotations = PruneProtection.AddTo(all),
        };
    }
}
