using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Who asks a Prometheus has to do so differently when it begins to encrypt, or ends. Pure.</summary>
internal static class WebAdvice
{
    public static IEnumerable<string> List(PrometheusDesired desired, PrometheusLive live)
    {
        var encrypts = WebConfiguration.IsEncrypted(desired.Spec);
        if (
            live
                .Shards.SelectMany(shard => shard.Replicas)
                .Any(replica => replica.Address is { } address && encrypts != (address.CertificateFile is not null))
        )
        {
            yield return $"from its restart on each replica answers {(encrypts ? "HTTPS" : "plain HTTP")} alone: monitors of this "
                + $"Prometheus need scheme: {(encrypts ? "https" : "http")}, and dashboards and others that query it another address";
        }
    }
}
