using System.Net;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Connecting;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Connects to the active replica of an operator, directly or through the API server.</summary>
/// <param name="server">The operator's URL, or null to discover the URL from the Lease.</param>
/// <param name="connect">Creates the connector for reaching pods.</param>
internal sealed class OperatorConnection(OperatorClient owner, Uri? server, Func<PodConnections> connect, TimeProvider time) : IDisposable
{
    /// <summary>The environment variable with the viewer token, which is required if the operator sets <c>http.viewers</c>.</summary>
    private const string TokenVariable = "GITOPS_OPERATOR_TOKEN";

    private HttpClient? _http;

    /// <summary>The viewer token, or null if the user has not set one.</summary>
    public static string? Token => EnvironmentSetting.Read(TokenVariable);

    /// <summary>The URL of the active replica, or null if it has not been discovered yet.</summary>
    public Uri? Address { get; private set; }

    /// <exception cref="OperatorUnresponsiveException">
    /// The operator does not respond. The message includes the operator's last known state.
    /// </exception>
    /// <exception cref="CommandException">The operator does not exist or requires a token.</exception>
    public async Task<(HttpStatusCode Code, string Body)> SendAsync(HttpMethod method, string path, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(owner.AnswerTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            Address ??= server ?? await FindAsync(either.Token);
            _http ??= CreateClient(new());
            using var request = new HttpRequestMessage(method, new Uri(Address, path));
            request.Headers.Authorization = Token is { } token ? new("Bearer", token) : null;
            using var answer = await _http.SendAsync(request, either.Token);
            if (answer.StatusCode == HttpStatusCode.Unauthorized)
            {
                throw new CommandException($"The operator at {Address} requires a token. Set {TokenVariable} to an http.viewers token");
            }

            // An older operator lacks some routes, and rejects a request to poll in several ways. The caller handles these responses.
            var isExpected = method == HttpMethod.Post || answer.StatusCode == HttpStatusCode.NotFound;
            return (
                answer.StatusCode,
                await (isExpected ? answer : answer.EnsureSuccessStatusCode()).Content.ReadAsStringAsync(either.Token)
            );
        }
        catch (Exception e)
            when (!cancellationToken.IsCancellationRequested && e is HttpRequestException or IOException or OperationCanceledException)
        {
            var why = e is OperationCanceledException ? $"timed out after {owner.AnswerTimeout.TotalSeconds:0} s" : e.Message;
            var at = Address is null ? "" : $" at {Address}";
            var renewal = server is null ? owner.Lease.LastRenewal : "";
            Forget();
            throw new OperatorUnresponsiveException($"The operator{at} does not respond: {why}{renewal}");
        }
    }

    /// <summary>
    /// Returns the pod name from a Lease's holder identity. The identity consists of the pod name and a suffix that is unique to the
    /// process.
    /// </summary>
    public static string PodOf(string holder) => holder[..Math.Max(0, holder.LastIndexOf('_'))];

    public void Dispose() => Forget();

    /// <summary>Discards the connection, because a different replica may be active by the next request.</summary>
    private void Forget()
    {
        _http?.Dispose();
        _http = null;
        Address = null;
    }

    private async Task<Uri> FindAsync(CancellationToken cancellationToken)
    {
        var (held, holder) = await owner.Lease.ReadLeaseAndHolderAsync(cancellationToken);
        if (held.GetAnnotation(LeaseCalls.PageAnnotation) is not { } page)
        {
            throw new CommandException(
                $"Cannot query operator {owner.Name} ({holder}), because its HTTP server is disabled. To enable the server, set http.listen"
            );
        }

        var found = new Uri(page);
        if (!found.IsLoopback)
        {
            var connections = connect();
            connections.Add(found.Host, new(LeaseCalls.GetPodNamespace(held), PodOf(holder)));
            _http = CreateClient(new() { ConnectCallback = connections.ConnectAsync });
        }

        return found;
    }

    private static HttpClient CreateClient(SocketsHttpHandler handler)
    {
        handler.UseProxy = false;
        handler.AllowAutoRedirect = false;

        // Disable HttpClient's default timeout of 100 seconds, which would override a longer request timeout.
        return new(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }
}
