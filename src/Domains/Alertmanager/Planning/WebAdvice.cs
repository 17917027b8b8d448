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
            yield return "after the restart, each replica will listen only on localhost, so alerts must be sent through a "
                + "proxy sidecar defined in spec.containers";
        }
        else if (asked.Exists(address => encrypts != (address.CertificateFile is not null)))
        {
            yield return $"after the restart, each replica will serve only {(encrypts ? "HTTPS" : "plain HTTP")}, so update all "
                + "clients that send alerts. In a Prometheus manifest, "
                + $"set scheme: {(encrypts ? "https" : "http")} under spec.alerting.alertmanagers";
        }
    }
}
