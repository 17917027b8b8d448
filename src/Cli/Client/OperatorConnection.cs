using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Cli.Client;

/// <summary>Connects to the active replica of an operator, directly or through the API server.</summary>
/// <param name="server">The operator's URL, or null to discover the URL from the Lease.</param>
internal sealed class OperatorConnection(
    OperatorClient operatorClient,
    Uri? server,
    Func<PodConnections> createPodConnections,
    TimeProvider time
) : IDisposable
{
    /// <summary>The environment variable with the viewer token, which is required if the operator sets <c>http.viewers</c>.</summary>
    private const string TokenVariable = "GITOPS_OPERATOR_TOKEN";

    private HttpClient? _http;
    private string? _accessKey;

    /// <summary>The viewer token, or null if the user has not set one.</summary>
    public static string? Token => EnvironmentSetting.Read(TokenVariable);

    /// <summary>The URL of the active replica, or null if it has not been discovered yet.</summary>
    public Uri? Address { get; private set; }

    /// <exception cref="OperatorUnresponsiveException">
    /// The operator does not respond. The message includes the operator's last known state.
    /// </exception>
    /// <exception cref="CommandException">The operator does not exist or requires a token.</exception>
    public async Task<OperatorResponse> SendAsync(HttpMethod method, string path, CancellationToken cancellationToken)
    {
        using var timeout = new TimeLimit(operatorClient.ResponseTimeout, time, cancellationToken);
        try
        {
            Address ??= server ?? await DiscoverAddressAndPrepareClientAsync(timeout.Token);
            _http ??= CreateClient(new());
            using var request = new HttpRequestMessage(method, new Uri(Address, path));
            request.Headers.Authorization = Token is { } token ? new("Bearer", token) : null;
            request.Headers.Add(ViewerFilter.KeyHeader, _accessKey);
            using var response = await _http.SendAsync(request, timeout.Token);
            if (response.StatusCode == HttpStatusCode.Unauthorized)
            {
                throw new CommandException($"The operator at {Address} requires a token. Set {TokenVariable} to an http.viewers token");
            }

            if (response.StatusCode == HttpStatusCode.Forbidden)
            {
                // A restarted operator has a new access key, so a retry must read the Lease again.
                throw server is null
                    ? new HttpRequestException("the access key in its Lease is outdated")
                    : new CommandException(
                        $"The operator at {Address} denied access. Omit --server to connect through Kubernetes. "
                            + $"Alternatively, add a token to the operator's http.viewers, and set {TokenVariable}"
                    );
            }

            // A standby rejects a request to poll, and an unknown cluster is not found. The caller handles these responses.
            var isHandledByCaller = method == HttpMethod.Post || response.StatusCode == HttpStatusCode.NotFound;
            if (!isHandledByCaller)
            {
                response.EnsureSuccessStatusCode();
            }

            return new(response.StatusCode, await response.Content.ReadAsStringAsync(timeout.Token));
        }
        catch (Exception exception)
            when (!cancellationToken.IsCancellationRequested
                && exception is HttpRequestException or IOException or OperationCanceledException
            )
        {
            var reason =
                exception is OperationCanceledException
                    ? $"timed out after {operatorClient.ResponseTimeout.TotalSeconds:0} s"
                    : exception.Message;
            var addressSuffix = Address is null ? "" : $" at {Address}";
            var renewalSuffix = server is null ? operatorClient.Lease.LastRenewalSuffix : "";
            Disconnect();
            throw new OperatorUnresponsiveException($"The operator{addressSuffix} does not respond: {reason}{renewalSuffix}");
        }
    }

    public void Dispose() => Disconnect();

    /// <summary>Discards the connection, because a different replica may be active by the next request.</summary>
    private void Disconnect()
    {
        _http?.Dispose();
        _http = null;
        Address = null;
    }

    private async Task<Uri> DiscoverAddressAndPrepareClientAsync(CancellationToken cancellationToken)
    {
        var (lease, holder) = await operatorClient.Lease.ReadLeaseAndHolderAsync(cancellationToken);
        if (lease.GetAnnotation(LeaseCalls.PageAnnotation) is not { } pageUrl)
        {
            throw new CommandException(
                $"Cannot query operator {operatorClient.Name} ({holder}), because its HTTP server is disabled. "
                    + "To enable the server, set http.listen"
            );
        }

        var (address, holderHost) = (new Uri(pageUrl), LeaseCalls.GetHostName(holder));
        if (address.IsLoopback && holderHost != Environment.MachineName)
        {
            throw new CommandException(
                $"Cannot reach operator {operatorClient.Name} ({holder}), because it listens on {address.Authority} of another machine. "
                    + "Run the command there, or forward the port and set --server URL"
            );
        }

        _accessKey = LeaseCalls.FindAccessKey(lease);
        if (!address.IsLoopback)
        {
            var connections = createPodConnections();
            connections.AddHost(address.Host, new(LeaseCalls.GetPodNamespace(lease), holderHost));
            _http = CreateClient(new() { ConnectCallback = connections.ConnectAsync });
        }

        return address;
    }

    private static HttpClient CreateClient(SocketsHttpHandler handler)
    {
        handler.UseProxy = false;
        handler.AllowAutoRedirect = false;

        // Disable HttpClient's default timeout of 100 seconds, which would override a longer request timeout.
        return new(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }
}

internal sealed record OperatorResponse(HttpStatusCode Code, string Body);
