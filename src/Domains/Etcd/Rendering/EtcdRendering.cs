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
/// The Kubernetes objects of an etcd cluster: pure functions of what is desired. Nothing here has an owner reference, so that removing
/// the operator, or anything of it, never collects an object that holds or serves data.
/// </summary>
public static partial class EtcdRendering
{
    /// <summary>Fields that say nothing of one member.</summary>
    private static readonly string[] OfTheClusterAsAWhole =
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

    /// <summary>Hash of a member's StatefulSet, the same whether or not its pod is a voter.</summary>
    /// <remarks>Annotations of pods are the one kind that is of the object, so they are added where there are any.</remarks>
    public static string StatefulSetHash(EtcdDesired desired, int index) => StatefulSetHash(desired, BareStatefulSet(desired, index));

    private static string StatefulSetHash(EtcdDesired desired, V1StatefulSet bare)
    {
        var hash = HashOf(bare);
        hash = desired.Spec.Pods.Annotations is EtcdPodSettings.Nothing or "" ? hash : Hash($"{hash} {desired.Spec.Pods.Annotations}");
        return desired.Transport.Trust is { } trust ? Hash($"{hash} {trust}") : hash;
    }

    /// <summary>
    /// Hash of all that the document says of each member, in the document's own fields: they outlive every version of this operator, and a
    /// field that a later one brings is not among them until a document gives it.
    /// </summary>
    /// <remarks>
    /// On the way from one kind of connection to another members are asked for different things under one document. Of certificates only
    /// whom to trust counts: how long they are valid, and for which names, changes while members run.
    /// </remarks>
    public static string DesiredHash(EtcdDesired desired, int index)
    {
        var fields = JsonNode.Parse(EtcdSpecFields.Write(desired.Spec))!.AsObject();
        foreach (var name in OfTheClusterAsAWhole)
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

    /// <param name="minAvailable">Null where there is to be no disruption budget.</param>
    public static SharedObjectsLive SharedHashes(EtcdDesired desired, int? minAvailable) =>
        new(
            HashOf(BarePeerService(desired)),
            ClientServiceHash(desired),
            minAvailable is { } least ? HashOf(BareDisruptionBudget(desired, least)) : null
        );

    private static Dictionary<string, string> ClusterLabels(EtcdDesired desired) =>
        new()
        {
            ["app.kubernetes.io/instance"] = desired.Cluster.Name,
            ["app.kubernetes.io/managed-by"] = ObjectLabels.FieldManager,
            ["app.kubernetes.io/name"] = "etcd",
            [ObjectLabels.Cluster] = desired.Cluster.Name,
            [ObjectLabels.Owner] = desired.Owner.Label,
        };

    private static Dictionary<string, string> MemberLabels(EtcdDesired desired, int index) =>
        new(ClusterLabels(desired)) { [ObjectLabels.Member] = new EtcdNames(desired.Cluster).Member(index) };

    /// <summary>What selects a cluster's pods. A StatefulSet's selector can never be changed, so it holds no more than identity.</summary>
    private static Dictionary<string, string> ClusterSelector(EtcdDesired desired) =>
        new() { ["app.kubernetes.io/name"] = "etcd", [ObjectLabels.Cluster] = desired.Cluster.Name };

    private static Dictionary<string, string> VoterSelector(EtcdDesired desired) =>
        new(ClusterSelector(desired)) { [ObjectLabels.Role] = EtcdNames.VoterRole };

    private static V1ObjectMeta Metadata(EtcdDesired desired, string name, Dictionary<string, string> labels) =>
        new()
        {
            Name = name,
            NamespaceProperty = desired.Cluster.Namespace,
            Labels = labels,
            Annotations = new Dictionary<string, string>
            {
                [ObjectLabels.PathAnnotation] = desired.Source.Path,
                [ObjectLabels.RepositoryAnnotation] = desired.Repository,
            },
        };
}
