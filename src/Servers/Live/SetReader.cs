using System.Globalization;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Rendering;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Servers.Live;

/// <summary>Reads what Kubernetes has of a shard, as the watches have it.</summary>
public static class SetReader
{
    /// <summary>Stands for templates of prometheus-operator: no pod of ours has it, and none of its own.</summary>
    public const string OthersTemplate = "prometheus-operator";

    /// <summary>Prometheus-operator's templates have it, too.</summary>
    private const string VersionLabel = "app.kubernetes.io/version";

    /// <param name="container">Name of the server's container.</param>
    /// <param name="isOthers">Whether prometheus-operator has made it.</param>
    public static ShardSetLive Read(V1StatefulSet set, string container, bool isOthers)
    {
        var template = set.Spec.Template;
        return new(
            set.Metadata.Uid,
            set.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            set.Spec.Replicas ?? 1,
            Terminating: set.Metadata.DeletionTimestamp is not null
        )
        {
            IsOthers = isOthers,
            DesiredHash = set.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
            TemplateHash = isOthers ? OthersTemplate : ValueOf(template.Metadata?.Annotations, ObjectLabels.SpecHashAnnotation),
            Version = ValueOf(template.Metadata?.Labels, VersionLabel),
            ServiceName = set.Spec.ServiceName,
            PodManagement = set.Spec.PodManagementPolicy,
            Claim = ClaimTemplate.FromClaim(set.Spec.VolumeClaimTemplates?.FirstOrDefault()),
            Arguments = [.. template.Spec?.Containers.FirstOrDefault(one => one.Name == container)?.Args ?? []],
        };
    }

    /// <summary>
    /// Finds the claims of a shard's replicas. They bear what their template says, which need not be our labels: what makes one ours is its
    /// name, by which our StatefulSet takes it.
    /// </summary>
    /// <param name="podPrefix">Names of the pods without their number.</param>
    public static IEnumerable<ReplicaClaimLive> Claims(KubernetesView view, string @namespace, ClaimTemplate? template, string podPrefix)
    {
        if (template is null)
        {
            return [];
        }

        return from claim in view.Claims.Objects.Values
            where claim.Metadata.NamespaceProperty == @namespace && claim.Metadata.DeletionTimestamp is null
            let ordinal = OrdinalOf(claim.Metadata.Name, template.ClaimOf(podPrefix))
            where ordinal is not null
            orderby ordinal
            select new ReplicaClaimLive(ordinal.Value, claim.Metadata.Uid, ClaimTemplate.SizeOf(claim))
            {
                Capacity = ClaimRequest.CapacityOf(claim),
                GrowthFault = ClaimRequest.GrowthFaultOf(claim),
            };
    }

    /// <summary>Returns the number at the end of a name. Null if it is not a replica's.</summary>
    /// <param name="prefix">The name without the number.</param>
    public static int? OrdinalOf(string name, string prefix) =>
        name.StartsWith(prefix, StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var ordinal)
            ? ordinal
            : null;

    /// <summary>Returns when we last wrote an object, by the API server's clock, like the making of pods; to the second.</summary>
    public static DateTime? WrittenAt(IKubernetesObject<V1ObjectMeta>? written) =>
        written?.Metadata.ManagedFields?.Where(entry => entry.Manager == ObjectLabels.FieldManager).Select(entry => entry.Time).Max();

    private static string? ValueOf(IDictionary<string, string>? entries, string key) =>
        entries is not null && entries.TryGetValue(key, out var value) ? value : null;
}
