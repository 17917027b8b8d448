using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Determines whether the stored data survives when pods are scaled down.</summary>
internal static class KeptVolumes
{
    public static bool SurviveScaleDown(SpecNode spec) =>
        StorageFields.HasClaim(spec["storage"]) && spec["persistentVolumeClaimRetentionPolicy"]["whenScaled"].Text != "Delete";
}
