using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Operator.Outputs.Metrics;
using GitOpsOperator.Operator.Outputs.Page;
using GitOpsOperator.Operator.Outputs.Viewers;
using Microsoft.AspNetCore.Builder;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <summary>
/// Hosts the health probes, the metrics and the web UI. This service starts first and stops last, so that the liveness probe succeeds
/// during startup, standby and shutdown. Unknown paths return 404.
/// </summary>
/// <remarks>
/// Probes have their own listener, so that the kubelet gets a response even if the web UI's port has no free connections.
/// </remarks>
internal sealed class HttpEndpoint(
    HttpOptions options,
    OperatorState state,
    IEnumerable<IClusterDomain> domains,
    KubernetesCache cache,
    IEnumerable<CustomResourceMirror> mirrors,
    IEnumerable<IAdditionalRoutes> additionalRoutes,
    ViewerFilter viewers,
    TimeProvider time
) : IHostedService, IAsyncDisposable
{
    /// <summary>
    /// The maximum number of concurrent connections. The limit keeps memory use low and is far above the needs of Prometheus, users and
    /// other replicas.
    /// </summary>
    private const int MaxConnections = 100;

    private readonly OperatorMetrics _metrics = new(state, options.CommonId, options.Shard, [.. domains], cache, time);
    private readonly MetricsRoutes _metricsRoutes = new(options.Meters);
    private readonly PageRoutes? _page = options.HasPage
        ? new(
            options.OperatorId,
            options.ConfigMap,
            state,
            domains,
            viewers,
            time,
            options.Settings,
            new(cluster => mirrors.SelectMany(mirror => mirror.GetDrifts(cluster)))
        )
        : null;
    private HttpServer? _server;
    private HttpServer? _healthServer;

    /// <summary>The bound address of the web UI and metrics, or null until the listener has started.</summary>
    public Uri? Address => _server?.Address;

    /// <summary>The bound address of the probes, or null until the listener has started.</summary>
    public Uri? HealthAddress => _healthServer?.Address;

    /// <summary>
    /// The address at which other replicas reach the web UI and webhooks. Null if this replica is not reachable or its listener has not
    /// started.
    /// </summary>
    public Uri? PageAddress => Address is { } address ? options.GetPageUrl(address) : null;

    private IEnumerable<HttpServer> StartedServers => new[] { _server, _healthServer }.OfType<HttpServer>();

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Listen is null || options.ListenHealth is null)
        {
            return;
        }

        _healthServer = await HttpServer.StartAsync(
            options.ListenHealth,
            maxConnections: null,
            services => HealthRoutes.AddChecks(services, state),
            HealthRoutes.Map,
            cancellationToken
        );
        _server = await HttpServer.StartAsync(options.Listen, MaxConnections, PageRoutes.AddServices, MapRoutes, cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(StartedServers.Select(server => server.StopAsync(cancellationToken)));

    public async ValueTask DisposeAsync()
    {
        _metrics.Dispose();
        _page?.Dispose();
        foreach (var server in StartedServers)
        {
            await server.DisposeAsync();
        }

        _metricsRoutes.Dispose();
        _server = null;
        _healthServer = null;
    }

    private void MapRoutes(WebApplication web)
    {
        if (options.Viewers.IsEmpty)
        {
            ForwardedNames.RejectUnknownHosts(web, options.PublicHost);
        }

        _metricsRoutes.Map(web);
        if (_page is not null)
        {
            _page.Map(web);
            mirrors.ToList().ForEach(mirror => mirror.ManualEditsChanged += _page.RecordDrift);
        }

        foreach (var routes in additionalRoutes)
        {
            routes.Map(web);
        }
    }
}
