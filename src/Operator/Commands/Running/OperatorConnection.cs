using System.Net;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Connecting;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Connects to the active replica of an operator, directly or through the API server.</summary>
/// <param name="named">The operator, as messages name it.</param>
/// <param name="server">Where it is. Null to find it by its Lease.</param>
/// <param name="connect">Opens the way to pods.</param>
/// <param name="timeout">How long each answer is waited for.</param>
internal sealed class OperatorConnection(
    string named,
    Uri? server,
    Func<OperatorLease> lease,
    Func<PodConnections> connect,
    TimeSpan timeout,
    TimeProvider time
) : IDisposable
{
    /// <summary>Has the token where the operator lets only some read what it knows.</summary>
    private const string TokenVariable = "GITOPS_OPERATOR_TOKEN";

    private PodConnections? _connections;
    private HttpClient? _http;

    /// <summary>Null before it was found.</summary>
    public Uri? Address { get; private set; }

    /// <exception cref="UnansweredException">It does not answer; the message says what is known of it.</exception>
    /// <exception cref="CommandException">There is none, or it wants a token.</exception>
    public async Task<T> SendAsync<T>(
        HttpMethod method,
        string path,
        Func<HttpResponseMessage, CancellationToken, Task<T>> readAsync,
        CancellationToken cancellationToken
    )
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            Address ??= server ?? await FindAsync(either.Token);
            _http ??= CreateClient(new());
            using var request = new HttpRequestMessage(method, new Uri(Address, path));
            request.Headers.Authorization = EnvironmentSetting.Read(TokenVariable) is { } token ? new("Bearer", token) : null;
            using var answer = await _http.SendAsync(request, either.Token);
            return answer.StatusCode == HttpStatusCode.Unauthorized
                ? throw new CommandException($"The operator at {Address} wants a token of its http.viewers; give it in {TokenVariable}")
                : await readAsync(answer, either.Token);
        }
        catch (Exception e)
            when (!cancellationToken.IsCancellationRequested && e is HttpRequestException or IOException or OperationCanceledException)
        {
            var why = e is OperationCanceledException ? $"no answer within {timeout.TotalSeconds:0} s" : e.Message;
            var at = Address is null ? "" : $" at {Address}";
            var renewal = server is null ? lease().LastRenewal : "";
            Forget();
            throw new UnansweredException($"The operator{at} does not answer: {why}{(renewal.Length == 0 ? "" : $".{renewal}")}");
        }
    }

    /// <summary>Returns the pod of a replica, by the name with which it holds the Lease: that ends in what tells its lives apart.</summary>
    public static string PodOf(string holder) => holder[..Math.Max(0, holder.LastIndexOf('_'))];

    public void Dispose() => Forget();

    /// <summary>Another replica may be the active one by the next question.</summary>
    private void Forget()
    {
        _http?.Dispose();
        _connections?.Dispose();
        _http = null;
        _connections = null;
        Address = null;
    }

    private async Task<Uri> FindAsync(CancellationToken cancellationToken)
    {
        var (held, holder) = await lease().ReadLeaseAndHolderAsync(cancellationToken);
        if (held.GetAnnotation(LeaseCalls.PageAnnotation) is not { } page)
        {
            throw new CommandException(
                $"The operator {named} ({holder}) serves no page: set http.listen in its configuration, which says its status as well"
            );
        }

        var found = new Uri(page);
        if (!found.IsLoopback)
        {
            _connections = connect();
            _connections.Add(found.Host, new(LeaseCalls.GetPodNamespace(held), PodOf(holder)));
            _http = CreateClient(new() { ConnectCallback = _connections.ConnectAsync });
        }

        return found;
    }

    private static HttpClient CreateClient(SocketsHttpHandler handler)
    {
        handler.UseProxy = false;
        handler.AllowAutoRedirect = false;

        // The client's own limit of 100 s would cut a longer one short.
        return new(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }
}
