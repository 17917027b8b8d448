using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using GitOpsOperator.Reconcile.Checking;
using GitOpsOperator.Reconcile.Connecting;

namespace GitOpsOperator.Reconcile.Serving;

/// <summary>Sends requests to server processes at the addresses of their pods. Every answer is limited in size and time.</summary>
public sealed class ServerClient : IDisposable
{
    private static readonly TimeSpan DirectDeadline = TimeSpan.FromSeconds(5);

    /// <summary>Limit for requests from outside the cluster: configurations may be megabytes.</summary>
    private static readonly TimeSpan RemoteDeadline = TimeSpan.FromSeconds(10);

    /// <summary>Limit for further requests to a process that is known to answer. It may be busy.</summary>
    public static readonly TimeSpan BusyDeadline = TimeSpan.FromSeconds(30);

    /// <summary>Limit for a reload, which answers only when everything is applied. That waits for rules that are being evaluated.</summary>
    public static readonly TimeSpan ReloadDeadline = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Limit for answers that are kept: several times a large configuration. A pod may run any program, and all of them are asked at the
    /// same time.
    /// </summary>
    public const int MaxAnswerLength = 8 << 20;

    /// <summary>
    /// Limit for one answer at a time, such as that of a Prometheus with tens of thousands of rules; and for metrics, of which only single
    /// lines are kept.
    /// </summary>
    public const int MaxLargeAnswerLength = 64 << 20;

    private const int MaxErrorLength = 2000;

    /// <summary>The expected certificates by address.</summary>
    private readonly ConcurrentDictionary<string, ServerTrust> _trusted = [];

    private readonly SemaphoreSlim _large = new(1, 1);
    private readonly TimeProvider _time;
    private readonly PodConnections? _connections;
    private readonly TimeSpan _deadline;
    private readonly HttpClient _http;

    /// <param name="connections">Connects from outside the cluster's network. Null inside it.</param>
    public ServerClient(TimeProvider time, PodConnections? connections = null)
    {
        _time = time;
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
            MaxResponseContentBufferSize = MaxAnswerLength,
        };
    }

    /// <summary>Sends some requests within a few seconds. Returns null if the process does not answer.</summary>
    /// <param name="ask">Sends the requests. Its argument is the server's base address.</param>
    public Task<T?> AskAsync<T>(ServerAddress server, Func<Uri, CancellationToken, Task<T?>> ask, CancellationToken cancellationToken)
        where T : class => AskAsync(server, _deadline, ask, cancellationToken);

    /// <summary>The same within another time.</summary>
    public async Task<T?> AskAsync<T>(
        ServerAddress server,
        TimeSpan deadline,
        Func<Uri, CancellationToken, Task<T?>> ask,
        CancellationToken cancellationToken
    )
        where T : class
    {
        var root = Expect(server);
        using var limit = new CancellationTokenSource(deadline, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return await ask(root, either.Token);
        }
        catch (Exception e) when (IsSilence(e, cancellationToken))
        {
            return null;
        }
    }

    /// <summary>Makes the server reload its files. Returns null if it did, otherwise its error message.</summary>
    /// <exception cref="ServerCallException">The server does not answer, or the answer is no result of a reload.</exception>
    public async Task<string?> ReloadAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        var root = Expect(server);
        using var limit = new CancellationTokenSource(ReloadDeadline, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using var answer = await _http.PostAsync(new Uri(root, "-/reload"), null, either.Token);
            var said = SecretMask.Shorten((await answer.Content.ReadAsStringAsync(either.Token)).Trim(), MaxErrorLength);
            return answer.StatusCode switch
            {
                HttpStatusCode.OK => null,
                HttpStatusCode.InternalServerError => said,
                _ => throw new ServerCallException($"{root}-/reload answered {(int)answer.StatusCode}: {said}"),
            };
        }
        catch (Exception e) when (IsSilence(e, cancellationToken))
        {
            throw new ServerCallException($"{root}-/reload: {e.Message}");
        }
    }

    public async Task<bool> IsOkAsync(Uri root, string path, CancellationToken cancellationToken)
    {
        using var answer = await _http.GetAsync(new Uri(root, path), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        return answer.StatusCode == HttpStatusCode.OK;
    }

    public async Task<JsonElement> GetJsonAsync(Uri root, string path, CancellationToken cancellationToken)
    {
        using var answer = await _http.GetAsync(new Uri(root, path), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        answer.EnsureSuccessStatusCode();
        await using var stream = await answer.Content.ReadAsStreamAsync(cancellationToken);
        using var text = new MemoryStream();
        if (await IsReadAsync(stream, text, MaxAnswerLength, cancellationToken))
        {
            return Parse(text);
        }

        await _large.WaitAsync(cancellationToken);
        try
        {
            return await IsReadAsync(stream, text, MaxLargeAnswerLength, cancellationToken)
                ? Parse(text)
                : throw new IOException($"{root}{path} answers with more than {MaxLargeAnswerLength >> 20} MiB");
        }
        finally
        {
            _large.Release();
        }
    }

    /// <summary>Reads on until the stream ends. Returns false if the text would become longer than a limit.</summary>
    private static async Task<bool> IsReadAsync(Stream stream, MemoryStream text, int limit, CancellationToken cancellationToken)
    {
        var buffer = new byte[64 * 1024];
        while (text.Length < limit)
        {
            var length = await stream.ReadAsync(buffer, cancellationToken);
            if (length == 0)
            {
                return true;
            }

            text.Write(buffer, 0, length);
        }

        return false;
    }

    private static JsonElement Parse(MemoryStream text)
    {
        using var document = JsonDocument.Parse(text.GetBuffer().AsMemory(0, (int)text.Length));
        return document.RootElement.Clone();
    }

    /// <summary>Reads some of the server's metrics.</summary>
    /// <param name="names">Metrics without labels.</param>
    public async Task<ServerMetrics> MetricsAsync(Uri root, IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        using var answer = await _http.GetAsync(new Uri(root, "metrics"), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        answer.EnsureSuccessStatusCode();
        await using var text = await answer.Content.ReadAsStreamAsync(cancellationToken);
        return await ServerMetrics.ReadAsync(text, names, MaxLargeAnswerLength, cancellationToken);
    }

    public void Dispose()
    {
        _http.Dispose();
        _large.Dispose();
    }

    private Uri Expect(ServerAddress server)
    {
        if (server.CertificateFile is not null)
        {
            _trusted[server.Root.IdnHost] = server.Trust;
        }

        if (server.Pod is { } pod)
        {
            _connections?.Add(server.Root.IdnHost, pod);
        }

        return server.Root;
    }

    private bool IsTrusted(object connection, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors) =>
        shown is not null
        && connection is SslStream { TargetHostName: var host }
        && _trusted.TryGetValue(host, out var trust)
        && trust.Accepts(shown);

    private static bool IsSilence(Exception e, CancellationToken cancellationToken) =>
        e is HttpRequestException or IOException or JsonException or KeyNotFoundException or InvalidOperationException
        || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested);
}

/// <summary>A server process could not be asked.</summary>
public sealed class ServerCallException(string message) : Exception(message);
