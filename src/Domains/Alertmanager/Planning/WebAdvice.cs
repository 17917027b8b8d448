using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Alertmanager.Planning;

/// <summary>
/// Warns that alert senders must be reconfigured when an Alertmanager enables TLS, disables TLS or starts to listen only on localhost.
/// </summary>
internal static class WebAdvice
{
    public static IEnumerable<string> List(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var encrypts = WebConfiguration.IsEncrypted(desired.Spec);
        var asked = live.Replicas.Select(replica => replica.Address).OfType<ServerAddress>().ToList();
        if (desired.ListensLocally && asked.Count > 0)
        {
            yield return "from its restart on each replica answers inside its pod alone: alerts reach it by a proxy of spec.containers";
        }
        else if (asked.Exists(address => encrypts != (address.CertificateFile is not null)))
        {
            yield return $"from its restart on each replica answers {(encrypts ? "HTTPS" : "plain HTTP")} alone: whoever sends alerts "
                + $"needs scheme: {(encrypts ? "https" : "http")}, as a Prometheus in spec.alerting.alertmanagers";
        }
    }
}
