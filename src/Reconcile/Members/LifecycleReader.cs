using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Reconcile.Members;

/// <summary>Reads the fields that control drift correction and deletion.</summary>
public static class LifecycleReader
{
    public const string DeletePolicy = "Delete";

    public static DriftMode? ReadMode(SpecSection spec) =>
        spec["mode"].Text switch
        {
            "correct" => DriftMode.Correct,
            "report" => DriftMode.Report,
            _ => null,
        };

    public static bool ReadAndValidateMayBeDeleted(SpecSection spec, Metadata? metadata)
    {
        var policy = spec["deletionPolicy"].Text;
        var hasTombstone = metadata is not null && metadata.Annotations.ContainsKey(ClusterManifest.TombstoneAnnotation);
        if (hasTombstone && policy != DeletePolicy)
        {
            spec.Warn(
                "deletionPolicy",
                $"the {ClusterManifest.TombstoneAnnotation} annotation has no effect unless deletionPolicy is {DeletePolicy}",
                MemberRules.DeletionPolicy
            );
        }

        return policy == DeletePolicy;
    }

    public static bool ReadDeleteVolumes(SpecSection spec, bool mayBeDeleted)
    {
        var deleteVolumes = spec["deleteVolumes"].Boolean ?? false;
        if (deleteVolumes && !mayBeDeleted)
        {
            const string Message = $"this setting has no effect unless deletionPolicy is {DeletePolicy}";
            spec.Warn("deleteVolumes", Message, MemberRules.DeletionPolicy);
        }

        return deleteVolumes;
    }
}
