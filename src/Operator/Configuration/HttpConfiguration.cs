using System.Net;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Configures the operator's HTTP endpoints. One port serves <c>/metrics</c> and the web UI, and a separate port serves <c>/healthz</c> and
/// <c>/readyz</c>. These endpoints are read-only and do not expose secrets.
/// </summary>
public sealed class HttpConfiguration
{
    /// <summary>
    /// Address and port to listen on, such as <c>127.0.0.1:8080</c> or <c>[::]:8080</c>. Use <c>*:8080</c> or <c>:8080</c> to listen on all
    /// addresses. If empty, the HTTP endpoints are disabled.
    /// </summary>
    public string Listen { get; set; } = "";

    /// <summary>
    /// Port for <c>/healthz</c> and <c>/readyz</c>, on the address in <see cref="Listen"/>. The separate port keeps the probes responsive
    /// when the main port is overloaded. If 0, the operator uses the port in <see cref="Listen"/> plus one, such as 8081 for 8080.
    /// </summary>
    public int HealthPort { get; set; }

    /// <summary>
    /// Whether to serve the web UI, which shows clusters, repositories and the plans of pull requests. Unless you set <c>viewers</c>,
    /// users reach it only through port forwarding.
    /// </summary>
    public bool Page { get; set; } = true;

    /// <summary>
    /// Viewers that may read the web UI. If empty, users need port forwarding instead of a token. Metrics never require a token.
    /// </summary>
    public IList<ViewerConfiguration> Viewers { get; set; } = [];

    /// <summary>
    /// External URL of the web UI, such as <c>https://gitops.example.com/</c>. Pull request comments link to this URL. If empty, comments
    /// do not link to the web UI.
    /// </summary>
    public string PageUrl { get; set; } = "";

    /// <summary>
    /// IP address at which other replicas can reach this replica. A standby replica uses the active replica's address to proxy the web UI
    /// and to forward webhooks. If empty, the listen address is used, unless it is a wildcard address. The manifests in <c>deploy/</c> set
    /// this option to the pod's IP address through <c>GITOPS_OPERATOR_ADDRESS</c>.
    /// </summary>
    public string Address { get; set; } = "";

    /// <summary>The endpoint for metrics and the web UI. Null if <see cref="Listen"/> is empty or invalid.</summary>
    internal IPEndPoint? Endpoint
    {
        get
        {
            var listenWithoutWildcard = Listen.StartsWith('*') ? Listen[1..] : Listen;
            var isPortOnly = listenWithoutWildcard is [':', >= '0' and <= '9', ..];
            var address = isPortOnly ? "[::]" + listenWithoutWildcard : Listen;
            return IPEndPoint.TryParse(address, out var endpoint) && Listen.Contains(':', StringComparison.Ordinal) ? endpoint : null;
        }
    }

    /// <summary>
    /// The endpoint for the probes. Null if HTTP is disabled, or if the port is invalid or equals the main port. If the main port is 0 (any
    /// free port), the probe port also defaults to 0.
    /// </summary>
    internal IPEndPoint? HealthEndpoint
    {
        get
        {
            if (Endpoint is not { } mainEndpoint)
            {
                return null;
            }

            var collidesWithMainPort = HealthPort != 0 && HealthPort == mainEndpoint.Port;
            if (collidesWithMainPort)
            {
                return null;
            }

            var defaultPort = mainEndpoint.Port == 0 ? 0 : mainEndpoint.Port + 1;
            var port = HealthPort != 0 ? HealthPort : defaultPort;
            return port is >= 0 and <= IPEndPoint.MaxPort ? new(mainEndpoint.Address, port) : null;
        }
    }

    /// <param name="boundUrl">The address that the server is bound to, with the actual port.</param>
    /// <returns>The URL of the web UI for other replicas, or null if this replica has no specific IP address to advertise.</returns>
    internal Uri? FindAdvertisedPageUrl(Uri boundUrl)
    {
        var host = Address.Length > 0 ? Address : boundUrl.Host.Trim('[', ']');
        var isSpecificAddress =
            IPAddress.TryParse(host, out var address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any);
        return isSpecificAddress ? new UriBuilder(Uri.UriSchemeHttp, host, boundUrl.Port).Uri : null;
    }
}
