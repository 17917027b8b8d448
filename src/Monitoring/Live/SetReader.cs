using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Spec.Pods;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>Reads the Kubernetes objects of a shard from the watch cache.</summary>
public static class SetReader
{
    /// <summary>
    /// A placeholder hash for pod templates that prometheus-operator created. The placeholder never matches the template hash of a pod.
    /// </summary>
    public const string UpstreamTemplate = "prometheus-operator";

    /// <summary>The version label, which prometheus-operator also sets on its templates.</summary>
    private const string VersionLabel = "app.kubernetes.io/version";

    /// <param name="isUpstream">Whether prometheus-operator created the StatefulSet.</param>
    public static ShardSetLive ReadShardSet(V1StatefulSet statefulSet, string containerName, bool isUpstream)
    {
        var template = statefulSet.Spec.Template;
        return new(
            statefulSet.Metadata.Uid,
            statefulSet.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            statefulSet.Spec.Replicas ?? 1,
            Terminating: statefulSet.Metadata.DeletionTimestamp is not null
        )
        {
            IsUpstream = isUpstream,
            DesiredHash = statefulSet.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
            TemplateHash = isUpstream ? UpstreamTemplate : FindValue(template.Metadata?.Annotations, ObjectLabels.SpecHashAnnotation),
            Version = FindValue(template.Metadata?.Labels, VersionLabel),
            ServiceName = statefulSet.Spec.ServiceName,
            PodManagement = statefulSet.Spec.PodManagementPolicy,
            Claim = ClaimTemplate.FromClaim(statefulSet.Spec.VolumeClaimTemplates?.FirstOrDefault()),
            Arguments = [.. template.Spec?.Containers.FirstOrDefault(candidate => candidate.Name == containerName)?.Args ?? []],
        };
    }

    /// <summary>
    /// Finds the PVCs of a shard's replicas by name, as the StatefulSet controller does. A PVC gets its labels from the claim template, so
    /// it may lack the operator's labels.
    /// </summary>
    /// <param name="podPrefix">The pod name without its ordinal.</param>
    public static IEnumerable<ReplicaClaimLive> ListClaims(
        KubernetesView view,
        string @namespace,
        ClaimTemplate? template,
        string podPrefix
    )
    {
        if (template is null)
        {
            return [];
        }

        var claimPrefix = template.GetClaimName(podPrefix);
        var replicaClaims = new List<ReplicaClaimLive>();
        foreach (var (_, claim) in view.Claims.Objects.ListByPrefix(@namespace, claimPrefix))
        {
            if (claim.Metadata.DeletionTimestamp is null && ParseOrdinal(claim.Metadata.Name, claimPrefix) is { } ordinal)
            {
                replicaClaims.Add(ReadClaim(claim, ordinal));
            }
        }

        return replicaClaims.OrderBy(claim => claim.Ordinal);
    }

    private static ReplicaClaimLive ReadClaim(V1PersistentVolumeClaim claim, int ordinal) =>
        new(ordinal, claim.Metadata.Uid, ClaimTemplate.GetSize(claim))
        {
            StorageClass = claim.Spec?.StorageClassName ?? "",
            Capacity = ClaimRequest.GetCapacity(claim),
            ExpansionError = ClaimRequest.FindExpansionError(claim),
        };

    /// <summary>Returns the ordinal at the end of a name, or null if the name does not belong to a replica.</summary>
    /// <param name="prefix">The name without its ordinal.</param>
    public static int? ParseOrdinal(string name, string prefix)
    {
        if (!name.StartsWith(prefix, StringComparison.Ordinal))
        {
            return null;
        }

        var suffix = name.AsSpan(prefix.Length);
        return int.TryParse(suffix, NumberStyles.None, CultureInfo.InvariantCulture, out var ordinal) ? ordinal : null;
    }

    /// <summary>
    /// Returns the time at which the operator last applied an object, with a precision of one second. The time comes from the API server's
    /// clock, so it can be compared with pod creation times. Patches are ignored, because they do not write configuration files.
    /// </summary>
    public static DateTime? GetLastApplyTime(IKubernetesObject<V1ObjectMeta>? resource)
    {
        var managedFields = resource?.Metadata.ManagedFields ?? [];
        var operatorApplies = managedFields.Where(write => write is { Manager: ObjectLabels.FieldManager, Operation: not "Update" });
        return operatorApplies.Max(write => write.Time);
    }

    private static string? FindValue(IDictionary<string, string>? entries, string key) =>
        entries is not null && entries.TryGetValue(key, out var value) ? value : null;
}
