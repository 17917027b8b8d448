using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    private const string DataVolume = "data";

    /// <summary>
    /// Renders a single-replica StatefulSet for one member. Separate StatefulSets let the operator remove any member and give each member
    /// its own spec. Kubernetes still recreates pods while the operator is down. The OnDelete update strategy ensures that a template
    /// change does not restart the pod until the operator decides to.
    /// </summary>
    public static V1StatefulSet StatefulSet(EtcdTarget desired, int index, bool voter)
    {
        var rendered = BareStatefulSet(desired, index);
        var hash = StatefulSetHash(desired, rendered);
        var asked = DesiredHash(desired, index);
        if (voter)
        {
            rendered.Spec.Template.Metadata.Labels[ObjectLabels.Role] = EtcdNames.VoterRole;
        }

        rendered.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = hash;
        rendered.Metadata.Annotations[ObjectLabels.DesiredHashAnnotation] = asked;
        rendered.Spec.Template.Metadata.Annotations = new Dictionary<string, string>(
            PruneProtection.AddTo(Mapping(desired.Spec.Pods.Annotations))
        )
        {
            [ObjectLabels.SpecHashAnnotation] = hash,
            [ObjectLabels.DesiredHashAnnotation] = asked,
        };
        if (desired.Transport.Trust is { } trust)
        {
            rendered.Spec.Template.Metadata.Annotations[EtcdNames.TrustAnnotation] = trust;
            rendered.Spec.Template.Metadata.Annotations[EtcdNames.TrustedKeysAnnotation] = desired.Transport.TrustedKeys?.ToString();
        }

        return rendered;
    }

    private static V1StatefulSet BareStatefulSet(EtcdTarget desired, int index)
    {
        var names = new EtcdNames(desired.Cluster);
        return new()
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = Metadata(desired, names.Member(index), MemberLabels(desired, index)),
            Spec = new V1StatefulSetSpec
            {
                Replicas = 1,
                ServiceName = names.PeerService,
                PodManagementPolicy = "Parallel",
                UpdateStrategy = new V1StatefulSetUpdateStrategy { Type = "OnDelete" },
                RevisionHistoryLimit = 2,
                Selector = new V1LabelSelector
                {
                    MatchLabels = new Dictionary<string, string>(ClusterSelector(desired)) { [ObjectLabels.Member] = names.Member(index) },
                },
                Template = new V1PodTemplateSpec
                {
                    Metadata = new V1ObjectMeta { Labels = EtcdLabels.WithPodLabels(desired.Spec, MemberLabels(desired, index)) },
                    Spec = PodSpec(desired, names, index),
                },
                VolumeClaimTemplates = desired.Spec.Storage is EtcdStorage.Persistent persistent
                    ? [ClaimTemplate(desired, index, persistent)]
                    : null,
            },
        };
    }

    private static Dictionary<string, string> Mapping(string json) => KubernetesJson.Deserialize<Dictionary<string, string>>(json);

    private static V1PersistentVolumeClaim ClaimTemplate(EtcdTarget desired, int index, EtcdStorage.Persistent storage) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "PersistentVolumeClaim",
            Metadata = new V1ObjectMeta { Name = DataVolume, Labels = MemberLabels(desired, index) },
            Spec = new V1PersistentVolumeClaimSpec
            {
                AccessModes = ["ReadWriteOnce"],
                StorageClassName = storage.StorageClassName,
                Resources = new V1VolumeResourceRequirements
                {
                    Requests = new Dictionary<string, ResourceQuantity> { ["storage"] = new(storage.Size.ToString()) },
                },
            },
        };
}
