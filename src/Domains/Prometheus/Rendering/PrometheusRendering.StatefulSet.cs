using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.KubernetesFields;
using static GitOpsOperator.Reconcile.Rendering.RenderedHash;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

public static partial class PrometheusRendering
{
    /// <summary>
    /// Renders the StatefulSet of a shard. By default, pods are created in parallel, as in prometheus-operator. The operator restarts the
    /// pods itself, because a Kubernetes rolling update can make both replicas unavailable.
    /// </summary>
    /// <param name="replicas">The replica count. The count is excluded from the hashes, because scaling does not restart pods.</param>
    public static V1StatefulSet StatefulSet(PrometheusDesired desired, int shard, int replicas)
    {
        var rendered = BareStatefulSet(desired, shard);
        var hash = HashOf(rendered);
        var template = TemplateHash(rendered);
        rendered.Spec.Replicas = replicas;
        rendered.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = hash;
        rendered.Spec.Template.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = template;
        return rendered;
    }

    /// <summary>Returns a hash of the StatefulSet that covers every field except the replica count.</summary>
    public static string StatefulSetHash(PrometheusDesired desired, int shard) => HashOf(BareStatefulSet(desired, shard));

    /// <summary>
    /// Returns a hash that changes if and only if the pods need a restart. For example, the volume size does not affect the hash.
    /// </summary>
    public static string TemplateHash(PrometheusDesired desired, int shard) => TemplateHash(BareStatefulSet(desired, shard));

    private static string TemplateHash(V1StatefulSet bare)
    {
        var annotations = KubernetesJson.Serialize(
            bare.Spec.Template.Metadata.Annotations.OrderBy(entry => entry.Key, StringComparer.Ordinal).ToDictionary()
        );
        return Hash(
            HashOf(
                new V1StatefulSet
                {
                    Spec = new() { ServiceName = bare.Spec.ServiceName, Template = bare.Spec.Template },
                }
            ) + $" {annotations}"
        );
    }

    /// <summary>
    /// Returns the desired PVC of each replica, or null if the data is stored in an emptyDir and is deleted with the pod.
    /// </summary>
    public static ClaimTemplate? Claim(PrometheusDesired desired) => ClaimTemplate.FromClaim(ClaimTemplateOf(desired));

    public static string ServiceName(PrometheusDesired desired) =>
        desired.Spec["serviceName"].NonEmptyText ?? new PrometheusNames(desired.Cluster).GoverningService;

    private static V1StatefulSet BareStatefulSet(PrometheusDesired desired, int shard)
    {
        var names = desired.Names;
        var spec = desired.Spec;
        var selector = SelectorLabels(desired, shard);
        var podLabels = Texts(spec["podMetadata"]["labels"]);
        foreach (var (key, value) in selector)
        {
            podLabels[key] = value;
        }

        podLabels["app.kubernetes.io/version"] = VersionOf(desired).ToString();
        podLabels[ObjectLabels.Cluster] = desired.Cluster.Name;
        podLabels[ObjectLabels.Owner] = desired.Owner.Label;
        podLabels[ObjectLabels.Member] = names.Shard(shard);
        var podAnnotations = Texts(spec["podMetadata"]["annotations"]);
        podAnnotations["kubectl.kubernetes.io/default-container"] = "prometheus";
        if (PrometheusServer.Web(spec) is { } web)
        {
            podAnnotations[web.Annotation] = web.Text;
        }

        return new()
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = Metadata(desired, names.Shard(shard)),
            Spec = new V1StatefulSetSpec
            {
                ServiceName = ServiceName(desired),
                PodManagementPolicy = PodManagement(desired),
                UpdateStrategy = new V1StatefulSetUpdateStrategy { Type = "OnDelete" },
                RevisionHistoryLimit = 2,
                MinReadySeconds = (int?)spec["minReadySeconds"].WholeNumber,
                PersistentVolumeClaimRetentionPolicy = Own<V1StatefulSetPersistentVolumeClaimRetentionPolicy>(
                    spec["persistentVolumeClaimRetentionPolicy"]
                ),
                Selector = new V1LabelSelector { MatchLabels = selector },
                Template = new V1PodTemplateSpec
                {
                    Metadata = new V1ObjectMeta { Labels = podLabels, Annotations = podAnnotations },
                    Spec = PodSpec(desired, shard),
                },
                VolumeClaimTemplates = ClaimTemplateOf(desired) is { } template ? [template] : null,
            },
        };
    }

    public static string PodManagement(PrometheusDesired desired) => desired.Spec["podManagementPolicy"].NonEmptyText ?? "Parallel";

    private static Dictionary<string, string> SelectorLabels(PrometheusDesired desired, int shard)
    {
        var labels = new Dictionary<string, string>
        {
            ["app.kubernetes.io/instance"] = desired.Cluster.Name,
            ["app.kubernetes.io/managed-by"] = "prometheus-operator",
            ["app.kubernetes.io/name"] = PrometheusMode.FromKey(desired.Cluster).Application,
            ["operator.prometheus.io/name"] = desired.Cluster.Name,
        };
        if (!desired.OnEachNode)
        {
            labels[ShardLabel] = Whole(shard);
        }

        if (!desired.IsAgent)
        {
            labels["prometheus"] = desired.Cluster.Name;
        }

        return labels;
    }

    /// <summary>Returns the PVC template, or null if the data is stored in an emptyDir and is deleted with the pod.</summary>
    private static V1PersistentVolumeClaim? ClaimTemplateOf(PrometheusDesired desired) =>
        StorageFields.Claim(desired.Spec["storage"], desired.Names.ClaimTemplate);

    private static string ClaimName(PrometheusDesired desired) =>
        StorageFields.ClaimName(desired.Spec["storage"], desired.Names.ClaimTemplate);
}
