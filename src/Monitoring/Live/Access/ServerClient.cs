using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Objects.Pods;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Monitoring.Live.Access;

/// <summary>
/// Sends requests to server processes at their pod addresses. Every request has a timeout and a limit on the response size.
/// </summary>
public sealed class ServerClient : IDisposable
{
    private static readonly TimeSpan DirectDeadline = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout for requests from outside the Kubernetes cluster. The timeout is long enough to transfer a configuration of several
    /// megabytes.
    /// </summary>
    private static readonly TimeSpan RemoteDeadline = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for follow-up requests to a process that has already responded but may be busy.</summary>
    public static readonly TimeSpan BusyDeadline = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The timeout for a reload. The server responds only after it has applied the configuration, and it must first finish any rule
    /// evaluations that are in progress.
    /// </summary>
    public static readonly TimeSpan ReloadDeadline = TimeSpan.FromMinutes(10);

    /// <summary>The maximum number of bytes to read from a reload response, which contains at most one error message.</summary>
    private const int MaxReloadResponseLength = 64 << 10;

    private const int MaxErrorLength = 2000;

    private readonly ConcurrentDictionary<string, ServerTrust> _trustByHost = [];

    private readonly ResponseMemoryLimiter _memoryLimiter;
    private readonly TimeProvider _time;
    private readonly PodConnections? _connections;
    private readonly TimeSpan _deadline;
    private readonly HttpClient _http;

    /// <param name="connections">The connections to use from outside the Kubernetes network, or null to connect directly.</param>
    public ServerClient(TimeProvider time, PodConnections? connections = null)
    {
        _time = time;
        _memoryLimiter = new(time);
        _connections = connections;
        _deadline = connections is null ? DirectDeadline : RemoteDeadline;
        _http = new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                AllowAutoRedirect = false,
                ConnectTimeout = connections is null ? TimeSpan.FromSeconds(2) : PodConnections.Deadline,
                ConnectCallback = connections is null ? null : connections.ConnectAsync,
                PooledConnectionIdleTimeout = TimeSpan.FromSeconds(60),
                SslOptions = new() { RemoteCertificateValidationCallback = IsTrusted },
            }
        )
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    /// <summary>Runs a series of requests with the default timeout. Returns null if a request fails.</summary>
    public Task<T?> TryQueryAsync<T>(
        ServerAddress server,
        Func<ServerSession, CancellationToken, Task<T?>> query,
        CancellationToken cancellationToken
    )
        where T : class => TryQueryAsync(server, _deadline, query, cancellationToken);

    /// <summary>Runs a series of requests with the specified timeout. Returns null if a request fails.</summary>
    public async Task<T?> TryQueryAsync<T>(
        ServerAddress server,
        TimeSpan deadline,
        Func<ServerSession, CancellationToken, Task<T?>> query,
        CancellationToken cancellationToken
    )
        where T : class
    {
        try
        {
            return await QueryOrThrowIfDeniedAsync(server, deadline, query, cancellationToken);
        }
        catch (AccessDeniedException)
        {
            // The next status query reports the denial.
            return null;
        }
    }

    /// <summary>Runs the requests that determine a replica's status. Returns null if the process is unresponsive.</summary>
    /// <param name="deadline">The timeout, or null for the default timeout.</param>
    /// <exception cref="AccessDeniedException">The server, or a proxy in front of it, returns HTTP 401 or 403.</exception>
    public async Task<T?> QueryOrThrowIfDeniedAsync<T>(
        ServerAddress server,
        TimeSpan? deadline,
        Func<ServerSession, CancellationToken, Task<T?>> query,
        CancellationToken cancellationToken
    )
        where T : class
    {
        var root = RegisterServer(server);
        using var timeout = new CancellationTokenSource(deadline ?? _deadline, _time);
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);

        // If teams do not have their own service accounts, assign memory quotas by namespace.
        var quotaAccount = Impersonation.Account ?? server.Pod?.Namespace ?? "";
        var reservation = new ResponseMemoryLimiter.Reservation(quotaAccount, linkedSource);
        try
        {
            return await query(new(_http, root, _memoryLimiter, reservation), linkedSource.Token);
        }
        catch (HttpRequestException exception) when (exception.StatusCode is { } status && AccessDeniedException.IsDenial(status))
        {
            throw new AccessDeniedException(root, status);
        }
        catch (Exception exception) when (IsUnresponsiveError(exception, cancellationToken))
        {
            return null;
        }
        finally
        {
            _memoryLimiter.Release(reservation);
        }
    }

    /// <summary>Makes the server reload its files. Returns null on success, or the server's error message on failure.</summary>
    /// <exception cref="ServerCallException">The server is unresponsive or returns an unexpected status code.</exception>
    public async Task<string?> ReloadAndGetErrorAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        var root = RegisterServer(server);
        using var timeout = new TimeLimit(ReloadDeadline, _time, cancellationToken);
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(root, "-/reload"));
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout.Token);
            var message = SecretMask.Shorten(await ReadBodyPrefixAsync(response, timeout.Token), MaxErrorLength);
            return response.StatusCode switch
            {
                HttpStatusCode.OK => null,
                HttpStatusCode.InternalServerError => message,
                _ => throw new ServerCallException($"{root}-/reload returned HTTP {(int)response.StatusCode}: {message}"),
            };
        }
        catch (Exception exception) when (IsUnresponsiveError(exception, cancellationToken))
        {
            throw new ServerCallException($"{root}-/reload: {exception.Message}");
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>
    /// Reads only the start of a response body. If a server rejects a configuration with an oversized error message, the message is
    /// truncated and the rejection is still detected.
    /// </summary>
    private static async Task<string> ReadBodyPrefixAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        var buffer = new byte[MaxReloadResponseLength];
        var length = await body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
        return Encoding.UTF8.GetString(buffer, 0, length).Trim();
    }

    private Uri RegisterServer(ServerAddress server)
    {
        if (server.CertificateFile is not null)
        {
            _trustByHost[server.Root.IdnHost] = server.Trust;
        }

        if (server.Pod is { } pod)
        {
            _connections?.AddHost(server.Root.IdnHost, pod);
        }

        return server.Root;
    }

    private bool IsTrusted(object connection, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        certificate is not null
        && connection is SslStream { TargetHostName: var host }
        && _trustByHost.TryGetValue(host, out var trust)
        && trust.Accepts(certificate);

    private static bool IsUnresponsiveError(Exception exception, CancellationToken cancellationToken)
    {
        var isTimeout = exception is OperationCanceledException && !cancellationToken.IsCancellationRequested;
        var isMalformedResponse = exception is JsonException or KeyNotFoundException or InvalidOperationException or InvalidDataException;
        return isTimeout || isMalformedResponse || exception is HttpRequestException or IOException;
    }
}

public class ServerCallException(string message) : Exception(message);

/// <summary>Thrown when a server, or a proxy in front of it, rejects a request as unauthenticated or unauthorized.</summary>
public sealed class AccessDeniedException(Uri root, HttpStatusCode status) : ServerCallException($"{root} returned HTTP {(int)status}")
{
    public HttpStatusCode Status => status;

    internal static bool IsDenial(HttpStatusCode status) => status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
}
