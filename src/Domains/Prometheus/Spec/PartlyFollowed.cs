using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Warns about fields that this operator supports only for some values or in some combinations.</summary>
internal static class PartlyFollowed
{
    public static void Check(Fields spec, SpecNode read)
    {
        if (read["reloadStrategy"].Text == "ProcessSignal")
        {
            spec.Warn(
                "reloadStrategy",
                "has no effect: the operator has replicas reload over HTTP, so that whoever reaches their port can have them reload or "
                    + "end; keep others out by a NetworkPolicy, or give HTTP",
                PrometheusRules.UnsupportedField
            );
        }

        if (!read["otlp"].IsBlank && read["enableOTLPReceiver"].Boolean is null && !ReceivesByArgument(read))
        {
            spec.Warn(
                "otlp",
                "has no effect without enableOTLPReceiver: true, which has Prometheus receive over OTLP; give that, or false to say that "
                    + "it is not to",
                PrometheusRules.UnsupportedField
            );
        }

        if (read["shardRetentionPolicy"]["whenScaled"].Exists && !KeptVolumes.Has(read))
        {
            spec.Warn(
                "shardRetentionPolicy",
                "has no effect: pods of removed shards are kept until somebody deletes them, since their history would go with them; give "
                    + "storage.volumeClaimTemplate, and no persistentVolumeClaimRetentionPolicy.whenScaled: Delete",
                PrometheusRules.UnsupportedField
            );
        }
    }

    private static bool ReceivesByArgument(SpecNode spec) =>
        spec["enableFeatures"].Texts.Contains("otlp-write-receiver")
        || spec["additionalArgs"].Items.Any(argument => argument["name"].Text == "web.enable-otlp-receiver");
}
