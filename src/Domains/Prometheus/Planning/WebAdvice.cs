using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Warns that clients must be updated when TLS is enabled or disabled on the Prometheus web server. This class has no side effects.
/// </summary>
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
