using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.TestKit.Charts;

/// <param name="Authorization">The header's value, or an empty string.</param>
public sealed record ChartServerRequest(string Path, string Query, string Authorization);

/// <summary>An HTTP chart repository on the loopback interface.</summary>
public sealed class ChartRepositoryServer : IAsyncDisposable
{
    public const string ImageType = "application/vnd.oci.image.index.v1+json";

    private readonly WebApplication _app;
    private readonly ConcurrentQueue<(string Name, string Yaml)> _entries = [];

    private ChartRepositoryServer(X509Certificate2? certificate)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => _ = certificate is null ? listen : listen.UseHttps(certificate))
        );
        _app = builder.Build();
        _app.Run(HandleAsync);
        Routes["/charts/index.yaml"] = context => context.Response.WriteAsync(FormatIndex());
    }

    public string Origin => _app.Urls.Single();

    /// <summary>The repository's URL.</summary>
    public string Url => $"{Origin}/charts";

    public ConcurrentQueue<ChartServerRequest> Requests { get; } = [];

    /// <summary>The handlers by path. All other paths return <see cref="DefaultStatus"/>.</summary>
    public ConcurrentDictionary<string, RequestDelegate> Routes { get; } = [];

    public int DefaultStatus { get; set; } = StatusCodes.Status404NotFound;

    public string? DefaultContentType { get; set; }

    public static async Task<ChartRepositoryServer> StartAsync(X509Certificate2? certificate = null)
    {
        var server = new ChartRepositoryServer(certificate);
        await server._app.StartAsync();
        return server;
    }

    /// <summary>Publishes a chart and returns its archive. See <see cref="TestChart"/> for the files.</summary>
    public byte[] Add(string name, string version, IReadOnlyDictionary<string, string>? files = null) =>
        AddArchive(name, version, TestChart.Pack(name, version, files));

    /// <summary>Serves the archive at /charts/NAME-VERSION.tgz. The optional arguments replace the values in the index.</summary>
    public byte[] AddArchive(string name, string version, byte[] archive, string? url = null, string? digest = null)
    {
        var file = $"{name}-{version}.tgz";
        Serve($"/charts/{file}", archive);
        digest ??= TestChart.ComputeDigest(archive)["sha256:".Length..];
        _entries.Enqueue((name, $"  - digest: {digest}\n    name: {name}\n    urls:\n    - {url ?? file}\n    version: {version}\n"));
        return archive;
    }

    public void Serve(string path, byte[] content) => Routes[path] = context => context.Response.Body.WriteAsync(content).AsTask();

    public void Serve(string path, string content) => Serve(path, Encoding.UTF8.GetBytes(content));

    public void ServeImage(string path) =>
        Routes[path] = context =>
        {
            context.Response.ContentType = ImageType;
            return Task.CompletedTask;
        };

    public void Redirect(string path, string target) =>
        Routes[path] = context =>
        {
            context.Response.Redirect(target);
            return Task.CompletedTask;
        };

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private string FormatIndex() =>
        "apiVersion: v1\nentries:\n"
        + string.Concat(
            _entries.GroupBy(entry => entry.Name, entry => entry.Yaml).Select(chart => $"  {chart.Key}:\n{string.Concat(chart)}")
        );

    private Task HandleAsync(HttpContext context)
    {
        var request = context.Request;
        Requests.Enqueue(new(request.Path.Value!, request.QueryString.ToString(), request.Headers.Authorization.ToString()));
        if (Routes.TryGetValue(request.Path.Value!, out var handler))
        {
            return handler(context);
        }

        context.Response.StatusCode = DefaultStatus;
        context.Response.ContentType = DefaultContentType;
        return Task.CompletedTask;
    }
}
