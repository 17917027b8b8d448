using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.TestKit.GitHub;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>The base class for fake Git providers, which serves JSON on the loopback interface.</summary>
public abstract class JsonServer : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly Lock _lock = new();

    /// <param name="certificate">The server's TLS certificate, or null for plain HTTP.</param>
    protected JsonServer(X509Certificate2? certificate = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(System.Net.IPAddress.Loopback, 0, listen =>
            {
                if (certificate is not null)
                {
                    listen.UseHttps(certificate);
                }
            }));
        _app = builder.Build();
        _app.Run(HandleAsync);
    }

    public ConcurrentQueue<string> Faults { get; } = [];

    /// <summary>All requests in order, formatted as METHOD PATH?QUERY STATUS.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>
    /// A hook that runs before each request is handled. If the hook returns a response, the server sends that response instead.
    /// </summary>
    public Func<HttpRequest, FakeGitHubResponse?> Before { get; set; } = _ => null;

    protected Uri Root => new(_app.Urls.Single() + "/");

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _app.DisposeAsync();
    }

    protected static FakeGitHubResponse Json(int status, JsonNode body) => new(status, body.ToJsonString(), []);

    protected static FakeGitHubResponse Refuse(int status, string message) => Json(status, new JsonObject { ["message"] = message });

    protected Task ListenAsync() => _app.StartAsync();

    /// <summary>Handles a request. Calls to this method are serialized.</summary>
    protected abstract FakeGitHubResponse Respond(HttpRequest request, JsonObject body);

    private async Task HandleAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body);
        var body = await reader.ReadToEndAsync();
        FakeGitHubResponse response;
        try
        {
            response = Before(context.Request) ?? RespondSerially(context.Request, body);
        }
#pragma warning disable CA1031 // Any exception must fail the test that sent the request.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Faults.Enqueue($"{context.Request.Method} {context.Request.Path}: {exception}");
            response = Refuse(500, "a fault of the stand-in");
        }

        Requests.Enqueue($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString} {response.Status}");
        context.Response.StatusCode = response.Status;
        foreach (var (name, value) in response.Headers)
        {
            context.Response.Headers[name] = value;
        }

        if (response.Body.Length > 0)
        {
            context.Response.ContentType = "application/json; charset=utf-8";
            await context.Response.WriteAsync(response.Body, context.RequestAborted);
        }
    }

    private FakeGitHubResponse RespondSerially(HttpRequest request, string body)
    {
        lock (_lock)
        {
            return Respond(request, body.Length > 0 ? (JsonObject)JsonNode.Parse(body)! : []);
        }
    }
}
