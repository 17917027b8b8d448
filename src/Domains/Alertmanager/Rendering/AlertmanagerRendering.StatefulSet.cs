using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Rendering;
using k8s;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.KubernetesFields;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

public static partial class AlertmanagerRendering
{
    /// <summary>
    /// Renders the StatefulSet. Pods are created in parallel, as in prometheus-operator. The operator restarts the pods itself, because a
    /// Kubernetes rolling update does not wait for a new replica to receive the notification log.
    /// </summary>
    /// <param name="replicas">
    /// The replica count. The count is excluded from the hash, because it can temporarily differ from the count in the manifest.
    /// </param>
    public static V1StatefulSet StatefulSet(AlertmanagerDesired desired, int replicas)
    {
        var rendered = BareStatefulSet(desired);
        var hash = RenderedHash.HashOf(rendered);
        var template = TemplateHash(rendered);
        rendered.Spec.Replicas = replicas;
        rendered.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = hash;
        rendered.Metadata.Annotations[ObjectLabels.DesiredHashAnnotation] = DesiredHash(desired);
        rendered.Spec.Template.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = template;
        return rendered;
    }

    public static string StatefulSetHash(AlertmanagerDesired desired) => RenderedHash.HashOf(BareStatefulSet(desired));

    /// <summary>Returns a hash that changes if and only if the pods need a restart.</summary>
    public static string TemplateHash(AlertmanagerDesired desired) => TemplateHash(BareStatefulSet(desired));

    /// <summary>Returns the PVC template for the replicas, or null if they use ephemeral storage such as an emptyDir.</summary>
    public static ClaimTemplate? Claim(AlertmanagerDesired desired) => ClaimTemplate.FromClaim(ClaimOf(desired));

    public static string ServiceName(AlertmanagerDesired desired) =>
        desired.Spec["serviceName"].NonEmptyText ?? AlertmanagerNames.SharedService;

    private static string TemplateHash(V1StatefulSet bare)
    {
        var annotations = KubernetesJson.Serialize(
            bare.Spec.Template.Metadata.Annotations.OrderBy(entry => entry.Key, StringComparer.Ordinal).ToDictionary()
        );
        return RenderedHash.Hash(
            $"{RenderedHash.HashOf(new V1StatefulSet { Spec = new() { Template = bare.Spec.Template } })} {annotations}"
        );
    }

    private static V1StatefulSet BareStatefulSet(AlertmanagerDesired desired)
    {
        var names = desired.Names;
        var spec = desired.Spec;
        var selector = PodSelector(desired);
        var podLabels = Texts(spec["podMetadata"]["labels"]);
        foreach (var (key, value) in selector)
        {
            podLabels[key] = value;
        }

        podLabels["app.kubernetes.io/version"] = desired.Version.ToString();
        podLabels[ObjectLabels.Cluster] = desired.Cluster.Name;
        podLabels[ObjectLabels.Owner] = desired.Owner.Label;
        podLabels[ObjectLabels.Member] = names.Set;
        var podAnnotations = Texts(spec["podMetadata"]["annotations"]);
        podAnnotations["kubectl.kubernetes.io/default-container"] = "alertmanager";
        foreach (var (_, file) in PodFiles(desired))
        {
            podAnnotations[file.Annotation] = file.Text;
        }

        return new()
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = Metadata(desired, names.Set),
            Spec = new V1StatefulSetSpec
            {
                ServiceName = ServiceName(desired),
                PodManagementPolicy = "Parallel",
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
                    Spec = PodSpec(desired),
                },
                VolumeClaimTemplates = ClaimOf(desired) is { } template ? [template] : null,
            },
        };
    }

    private static Dictionary<string, string> PodSelector(AlertmanagerDesired desired) =>
        new()
        {
            ["alertmanager"] = desired.Cluster.Name,
            ["app.kubernetes.io/instance"] = desired.Cluster.Name,
            ["app.kubernetes.io/managed-by"] = "prometheus-operator",
            ["app.kubernetes.io/name"] = "alertmanager",
        };

    private static V1PersistentVolumeClaim? ClaimOf(AlertmanagerDesired desired) =>
        StorageFields.Claim(desired.Spec["storage"], desired.Names.ClaimTemplate);
}
