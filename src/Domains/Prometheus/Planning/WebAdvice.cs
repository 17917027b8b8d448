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
            yield return $"after the restart, each replica will serve only {(encrypts ? "HTTPS" : "plain HTTP")}. "
                + $"Set scheme: {(encrypts ? "https" : "http")} in the monitors that scrape this Prometheus, and update the URL in "
                + "dashboards and other clients";
        }
    }
}
