namespace GitOpsOperator.Drift.Cache.Api;

/// <summary>
/// The API server connection that the whole process shares. With HTTP/2, pings detect a dead connection without any API request.
/// <see cref="ApiLiveness"/> tracks whether the API server itself is responding.
/// </summary>
public sealed class ApiConnection : IDisposable
{
    private const int StreamWindowBytes = 4 * 1024 * 1024;

    private static readonly TimeSpan MinDelayOrTimeout = TimeSpan.FromSeconds(1);

    private ApiConnection(Kubernetes client, string? serverName, ApiLiveness liveness) =>
        (Client, Liveness, Reader) = (client, liveness, new(client, serverName, liveness));

    public Kubernetes Client { get; }

    public ApiLiveness Liveness { get; }

    public ApiReader Reader { get; }

    /// <param name="maxAge">The time within which an unresponsive server must be detected.</param>
    /// <param name="handlers">The outer HTTP handlers, which receive each request directly from the caller.</param>
    public static ApiConnection Open(
        KubernetesClientConfiguration configuration,
        TimeSpan maxAge,
        TimeProvider time,
        params DelegatingHandler[] handlers
    ) => Open(configuration, maxAge, time, handlers, innerHandlers: []);

    /// <param name="innerHandlers">
    /// The inner HTTP handlers, which receive each request just before it is sent. They run after the handler that enforces time and size
    /// limits.
    /// </param>
    internal static ApiConnection Open(
        KubernetesClientConfiguration configuration,
        TimeSpan maxAge,
        TimeProvider time,
        DelegatingHandler[] handlers,
        DelegatingHandler[] innerHandlers
    )
    {
        var liveness = new ApiLiveness(time);
        var timeAndSizeLimiter = new BoundedCalls(time, liveness);
        var client = new Kubernetes(configuration, [.. handlers, timeAndSizeLimiter, .. innerHandlers]);
        var innermostHandler = innerHandlers.LastOrDefault() ?? timeAndSizeLimiter;
        if (innermostHandler.InnerHandler is SocketsHttpHandler socketsHandler)
        {
            ConfigureSocketsHandler(socketsHandler, configuration, maxAge);
        }

        return new(client, configuration.TlsServerName, liveness);
    }

    private static void ConfigureSocketsHandler(SocketsHttpHandler handler, KubernetesClientConfiguration configuration, TimeSpan maxAge)
    {
        // An idle connection is pinged after a third of the maximum cache age, and the ping times out after another third. The watches
        // on a dead connection are therefore closed before the cache becomes stale.
        var pingDelay = maxAge / 3;
        handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests;
        handler.KeepAlivePingDelay = pingDelay > MinDelayOrTimeout ? pingDelay : MinDelayOrTimeout;
        handler.KeepAlivePingTimeout = handler.KeepAlivePingDelay;
        handler.ConnectTimeout = maxAge > MinDelayOrTimeout ? maxAge : MinDelayOrTimeout;

        // Like kubectl, ignore the system's CAs if the client configuration has its own.
        if (configuration is { SkipTlsVerify: false, SslCaCerts: { Count: > 0 } caCertificates })
        {
            new TrustedAuthorities(caCertificates).ApplyTo(handler.SslOptions);
        }

        // A server allows about 100 streams per connection, and each watch uses one stream.
        handler.EnableMultipleHttp2Connections = true;

        // The operator disables dynamic window sizing, so a large list needs a large window from the start.
        handler.InitialHttp2StreamWindowSize = StreamWindowBytes;
    }

    public void Dispose() => Client.Dispose();
}
