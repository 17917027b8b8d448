using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Drift.Owners;
using k8s;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    private const string DataVolume = "data";

    /// <summary>
    /// Renders a single-replica StatefulSet for one member. Separate StatefulSets let the operator remove any member and give each member
    /// its own spec. Kubernetes still recreates pods while the operator is down. The OnDelete update strategy ensures that a template
    /// change does not restart the pod until the operator decides to.
    /// </summary>
    public static V1StatefulSet RenderStatefulSet(EtcdTarget desired, int memberIndex, bool isVoter)
    {
        var statefulSet = RenderUnhashedStatefulSet(desired, memberIndex);
        var specHash = HashStatefulSet(desired, statefulSet);
        var settingsHash = HashMemberSettings(desired, memberIndex);
        if (isVoter)
        {
            statefulSet.Spec.Template.Metadata.Labels[ObjectLabels.Role] = EtcdNames.VoterRole;
        }

        statefulSet.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = specHash;
        statefulSet.Metadata.Annotations[ObjectLabels.DesiredHashAnnotation] = settingsHash;
        AnnotatePodTemplate(statefulSet.Spec.Template.Metadata, desired, specHash, settingsHash);
        return statefulSet;
    }

    private static void AnnotatePodTemplate(V1ObjectMeta templateMetadata, EtcdTarget desired, string specHash, string settingsHash)
    {
        var manifestAnnotations = ParseMap(desired.Spec.Pods.Annotations);
        templateMetadata.Annotations = new Dictionary<string, string>(PruneProtection.WithProtectionAnnotations(manifestAnnotations))
        {
            [ObjectLabels.SpecHashAnnotation] = specHash,
            [ObjectLabels.DesiredHashAnnotation] = settingsHash,
        };
        if (desired.Transport.TrustBundle is { } trustBundle)
        {
            templateMetadata.Annotations[EtcdNames.TrustAnnotation] = trustBundle;
            templateMetadata.Annotations[EtcdNames.TrustedKeysAnnotation] = desired.Transport.TrustedKeys?.ToString();
        }
    }

    private static V1StatefulSet RenderUnhashedStatefulSet(EtcdTarget desired, int memberIndex)
    {
        var names = new EtcdNames(desired.Cluster);
        return new()
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = RenderMetadata(desired, names.GetMemberName(memberIndex), GetMemberLabels(desired, memberIndex)),
            Spec = new V1StatefulSetSpec
            {
                Replicas = 1,
                ServiceName = names.PeerService,
                PodManagementPolicy = "Parallel",
                UpdateStrategy = new V1StatefulSetUpdateStrategy { Type = "OnDelete" },
                RevisionHistoryLimit = 2,
                Selector = new V1LabelSelector
                {
                    MatchLabels = new Dictionary<string, string>(GetClusterSelector(desired))
                    {
                        [ObjectLabels.Member] = names.GetMemberName(memberIndex),
                    },
                },
                Template = new V1PodTemplateSpec
                {
                    Metadata = new V1ObjectMeta { Labels = EtcdLabels.WithPodLabels(desired.Spec, GetMemberLabels(desired, memberIndex)) },
                    Spec = RenderPodSpec(desired, names, memberIndex),
                },
                VolumeClaimTemplates = desired.Spec.Storage is MemberStorage.Persistent persistent
                    ? [RenderClaimTemplate(desired, memberIndex, persistent)]
                    : null,
            },
        };
    }

    private static Dictionary<string, string> ParseMap(string json) => KubernetesJson.Deserialize<Dictionary<string, string>>(json);

    private static V1PersistentVolumeClaim RenderClaimTemplate(EtcdTarget desired, int memberIndex, MemberStorage.Persistent storage) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "PersistentVolumeClaim",
            Metadata = new V1ObjectMeta { Name = DataVolume, Labels = GetMemberLabels(desired, memberIndex) },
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
