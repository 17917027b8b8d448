using GitOpsOperator.Monitoring.Spec.Pods;

namespace GitOpsOperator.Domains.Prometheus.Spec;

internal static class KeptVolumes
{
    public static bool SurviveScaleDown(SpecNode spec) =>
        StorageFields.HasClaim(spec["storage"]) && spec["persistentVolumeClaimRetentionPolicy"]["whenScaled"].Text != "Delete";
}
