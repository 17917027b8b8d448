using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Reconcile.Members.Settings;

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

    public static bool ReadAndValidateMayBeDeleted(SpecSection spec, Metadata? metadata) =>
        ValidateMayBeDeleted(spec, spec["deletionPolicy"].Text, metadata);

    public static bool ReadDeleteVolumes(SpecSection spec, bool mayBeDeleted) =>
        ValidateDeleteVolumes(spec, spec["deleteVolumes"].Boolean ?? false, mayBeDeleted);

    /// <summary>Validates the deletion settings of a kind whose other fields another project defines.</summary>
    public static void ValidateDeletion(Fields spec, SpecNode parsedSpec, Metadata? metadata)
    {
        var mayBeDeleted = ValidateMayBeDeleted(spec, parsedSpec["deletionPolicy"].Text, metadata);
        ValidateDeleteVolumes(spec, parsedSpec["deleteVolumes"].Boolean ?? false, mayBeDeleted);
    }

    private static bool ValidateMayBeDeleted(Fields spec, string? policy, Metadata? metadata)
    {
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

    private static bool ValidateDeleteVolumes(Fields spec, bool deleteVolumes, bool mayBeDeleted)
    {
        if (deleteVolumes && !mayBeDeleted)
        {
            const string Message = $"this setting has no effect unless deletionPolicy is {DeletePolicy}";
            spec.Warn("deleteVolumes", Message, MemberRules.DeletionPolicy);
        }

        return deleteVolumes;
    }
}
