using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>Warns about fields that this operator supports only for some values or in some combinations.</summary>
internal static class PartialSupportWarnings
{
    public static void Check(Fields spec, SpecNode parsedSpec)
    {
        if (parsedSpec["reloadStrategy"].Text == "ProcessSignal")
        {
            spec.Warn(
                "reloadStrategy",
                "has no effect, because the operator always reloads replicas over HTTP. This lets any client that can reach a replica "
                    + "reload or stop it. Restrict access with a NetworkPolicy, or set this field to HTTP to dismiss this warning",
                PrometheusValidationRules.UnsupportedField
            );
        }

        var hasOtlpSettings = !parsedSpec["otlp"].IsBlank;
        var isReceiverFieldSet = parsedSpec["enableOTLPReceiver"].Boolean is not null;
        if (hasOtlpSettings && !isReceiverFieldSet && !EnablesOtlpByFlag(parsedSpec))
        {
            spec.Warn(
                "otlp",
                "has no effect unless the OTLP receiver is enabled. Set enableOTLPReceiver to true to receive OTLP metrics, "
                    + "or to false to dismiss this warning",
                PrometheusValidationRules.UnsupportedField
            );
        }

        if (parsedSpec["shardRetentionPolicy"]["whenScaled"].Exists && !KeptVolumes.SurviveScaleDown(parsedSpec))
        {
            spec.Warn(
                "shardRetentionPolicy",
                "has no effect, because deleting a removed shard's pods would also delete their data, so the operator keeps the pods "
                    + "until you delete them. To use this policy, set storage.volumeClaimTemplate and make sure that "
                    + "persistentVolumeClaimRetentionPolicy.whenScaled is not Delete",
                PrometheusValidationRules.UnsupportedField
            );
        }
    }

    private static bool EnablesOtlpByFlag(SpecNode spec) =>
        spec["enableFeatures"].Texts.Contains("otlp-write-receiver")
        || spec["additionalArgs"].Items.Any(argument => argument["name"].Text == "web.enable-otlp-receiver");
}
