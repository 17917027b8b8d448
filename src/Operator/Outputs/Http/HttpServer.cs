using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <summary>An HTTP listener with its own limits. It disconnects idle and slow clients after a short timeout.</summary>
internal sealed class HttpServer : IAsyncDisposable
{
    /// <summary>The idle timeout of a connection. Prometheus and browsers reconnect if their connection was closed.</summary>
    public static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(10);

    /// <summary>The maximum time from the first byte of a request to the end of its headers.</summary>
    public static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(5);

    private readonly WebApplication _web;

    private HttpServer(WebApplication web) => _web = web;

    /// <summary>The bound address, including the actual port.</summary>
    public Uri Address => new(_web.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First());

    /// <param name="maxConnections">The maximum number of concurrent connections, or null for no limit.</param>
    public static async Task<HttpServer> StartAsync(
        IPEndPoint endpoint,
        long? maxConnections,
        Action<IServiceCollection> addServices,
        Action<WebApplication> mapRoutes,
        CancellationToken cancellationToken
    )
    {
        // The empty builder isolates this server from the process's environment variables, configuration files and console.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
            {
                kestrel.AddServerHeader = false;
                kestrel.Limits.MaxRequestBodySize = 0;
                kestrel.Limits.MaxConcurrentConnections = maxConnections;
                kestrel.Limits.KeepAliveTimeout = KeepAlive;
                kestrel.Limits.RequestHeadersTimeout = HeadersTimeout;
                kestrel.Listen(endpoint, listen => listen.Protocols = HttpProtocols.Http1);
            });
        builder.Services.AddLogging().AddRoutingCore();
        addServices(builder.Services);
        var web = builder.Build();
        mapRoutes(web);
        web.MapFallback("{*path}", () => Results.Text("not found\n", statusCode: StatusCodes.Status404NotFound));
        try
        {
            await web.StartAsync(cancellationToken);
        }
        catch
        {
            await web.DisposeAsync();
            throw;
        }

        return new(web);
    }

    public Task StopAsync(CancellationToken cancellationToken) => _web.StopAsync(cancellationToken);

    public ValueTask DisposeAsync() => _web.DisposeAsync();
}
