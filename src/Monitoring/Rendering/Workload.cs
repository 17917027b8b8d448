using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Reconcile.Objects.Writing;
using static GitOpsOperator.Monitoring.Spec.Pods.KubernetesFields;

namespace GitOpsOperator.Monitoring.Rendering;

/// <summary>
/// Renders the StatefulSet and PodDisruptionBudget of one shard, without side effects. Each domain supplies the selector and the pod.
/// Names, selectors and the PVC template match those of prometheus-operator.
/// </summary>
/// <param name="renderPod">Renders the pod. The function is not called for the PodDisruptionBudget, which needs only the selector.</param>
public sealed class Workload(ServersDesired desired, int shard, Dictionary<string, string> selector, Func<ServerPod> renderPod)
{
    public string PodManagement { get; init; } = "Parallel";

    /// <summary>True if a change to the StatefulSet's <c>serviceName</c> alone restarts the pods.</summary>
    public bool RestartsForServiceName { get; init; }

    public bool RecordsDesiredHash { get; init; }

    /// <summary>
    /// Renders the StatefulSet. The operator restarts the pods itself, because a Kubernetes rolling update does not wait until a new
    /// replica can take over the work of the next one.
    /// </summary>
    /// <param name="replicas">The replica count. The count is excluded from the hashes, because scaling does not restart pods.</param>
    public V1StatefulSet RenderStatefulSet(int replicas)
    {
        var statefulSet = RenderedHash.AddHashAnnotation(RenderStatefulSetWithoutHashes());
        statefulSet.Spec.Template.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = HashTemplate(statefulSet.Spec);
        statefulSet.Spec.Replicas = replicas;
        if (RecordsDesiredHash)
        {
            statefulSet.Metadata.Annotations[ObjectLabels.DesiredHashAnnotation] = ServerObjects.ComputeDesiredHash(desired);
        }

        return statefulSet;
    }

    /// <summary>Returns a hash of the StatefulSet that excludes the replica count and annotations.</summary>
    public string HashStatefulSet() => RenderedHash.ComputeHash(RenderStatefulSetWithoutHashes());

    /// <summary>
    /// Returns a hash that changes if and only if the pods need a restart. For example, the volume size does not affect the hash.
    /// </summary>
    public string HashTemplate() => HashTemplate(RenderStatefulSetWithoutHashes().Spec);

    /// <summary>Renders a PodDisruptionBudget that allows one eviction at a time, so that the other replicas keep serving.</summary>
    public V1PodDisruptionBudget RenderBudget() =>
        RenderedHash.AddHashAnnotation(
            new V1PodDisruptionBudget
            {
                ApiVersion = "policy/v1",
                Kind = "PodDisruptionBudget",
                Metadata = ServerObjects.RenderMetadata(desired, desired.Names.GetBudgetName(shard)),
                Spec = new V1PodDisruptionBudgetSpec
                {
                    MaxUnavailable = 1,
                    Selector = new V1LabelSelector { MatchLabels = selector },
                },
            }
        );

    private string HashTemplate(V1StatefulSetSpec spec)
    {
        var hashedSpec = new V1StatefulSetSpec { ServiceName = RestartsForServiceName ? spec.ServiceName : null, Template = spec.Template };

        // ComputeHash skips annotations, but the pod's annotations contain files that the server reads at startup.
        var annotations = spec.Template.Metadata.Annotations.OrderBy(entry => entry.Key, StringComparer.Ordinal).ToDictionary();
        var specHash = RenderedHash.ComputeHash(new V1StatefulSet { Spec = hashedSpec });
        return RenderedHash.Hash($"{specHash} {KubernetesJson.Serialize(annotations)}");
    }

    private V1StatefulSet RenderStatefulSetWithoutHashes() =>
        new()
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = ServerObjects.RenderMetadata(desired, desired.Names.GetShardName(shard)),
            Spec = new V1StatefulSetSpec
            {
                ServiceName = ServerObjects.GetServiceName(desired),
                PodManagementPolicy = PodManagement,
                UpdateStrategy = new V1StatefulSetUpdateStrategy { Type = "OnDelete" },
                RevisionHistoryLimit = 2,
                MinReadySeconds = (int?)desired.Spec["minReadySeconds"].WholeNumber,
                PersistentVolumeClaimRetentionPolicy = ReadAs<V1StatefulSetPersistentVolumeClaimRetentionPolicy>(
                    desired.Spec["persistentVolumeClaimRetentionPolicy"]
                ),
                Selector = new V1LabelSelector { MatchLabels = selector },
                Template = RenderTemplate(renderPod()),
                VolumeClaimTemplates = RenderClaimTemplates(),
            },
        };

    private List<V1PersistentVolumeClaim>? RenderClaimTemplates()
    {
        var claimTemplate = StorageFields.RenderClaim(desired.Spec["storage"], desired.Names.ClaimTemplate, desired.OmitsStorageClass);
        return claimTemplate is null ? null : [claimTemplate];
    }

    private V1PodTemplateSpec RenderTemplate(ServerPod serverPod)
    {
        var labels = ReadStrings(desired.Spec["podMetadata"]["labels"]);
        foreach (var (key, value) in selector)
        {
            labels[key] = value;
        }

        labels["app.kubernetes.io/version"] = serverPod.Version;
        labels[ObjectLabels.Cluster] = desired.Cluster.Name;
        labels[ObjectLabels.Owner] = desired.Owner.Label;
        labels[ObjectLabels.Member] = desired.Names.GetShardName(shard);
        var annotations = ReadStrings(desired.Spec["podMetadata"]["annotations"]);
        annotations["kubectl.kubernetes.io/default-container"] = serverPod.Spec.Containers[0].Name;
        foreach (var file in serverPod.Files)
        {
            annotations[file.Annotation] = file.Text;
        }

        return new()
        {
            Metadata = new V1ObjectMeta { Labels = labels, Annotations = annotations },
            Spec = serverPod.Spec,
        };
    }
}

/// <param name="Spec">The pod spec. The server must be the first container.</param>
/// <param name="Files">The startup files, whose content is stored in the pod's annotations.</param>
public sealed record ServerPod(V1PodSpec Spec, string Version, IEnumerable<PodFile> Files);
