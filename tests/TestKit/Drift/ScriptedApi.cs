using System.Net;
using System.Threading.Channels;
using GitOpsOperator.Drift.Cache.Api;
using k8s;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.TestKit.Drift;

/// <summary>A loopback HTTP server for which the test writes every response. The test can interrupt a response at any point.</summary>
internal sealed class ScriptedApi : IAsyncDisposable
{
    private readonly Channel<Exchange> _requests = Channel.CreateUnbounded<Exchange>();
    private readonly CancellationTokenSource _disposal = new();
    private readonly WebApplication _server;
    private bool _disposed;

    private ScriptedApi(int port)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(options => options.Listen(IPAddress.Loopback, port));
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromSeconds(1));
        _server = builder.Build();
        _server.Run(TakeAsync);
    }

    /// <summary>The number of requests that the test has not read yet.</summary>
    public int Waiting => _requests.Reader.Count;

    public Uri Url => new(_server.Urls.Single());

    /// <param name="port">The port to listen on, or 0 for any free port.</param>
    public static async Task<ScriptedApi> StartAsync(int port = 0)
    {
        var api = new ScriptedApi(port);
        await api._server.StartAsync(TestContext.Current.CancellationToken);
        return api;
    }

    public IKubernetes Connect() => new Kubernetes(new KubernetesClientConfiguration { Host = Url.ToString() });

    /// <param name="maxAge">
    /// The maximum age of a view. This server uses HTTP/1.1, so the client requests a watch timeout of half this age.
    /// </param>
    public ApiConnection Open(TimeSpan maxAge, TimeProvider? time = null, params DelegatingHandler[] handlers) =>
        ApiConnection.Open(new KubernetesClientConfiguration { Host = Url.ToString() }, maxAge, time ?? TimeProvider.System, handlers);

    public async Task<Exchange> NextAsync() => await _requests.Reader.ReadAsync(TestContext.Current.CancellationToken);

    public async Task<Exchange> NextListAsync()
    {
        var next = await NextAsync();
        Assert.False(next.IsWatch, $"a list was expected, and this came: {next}");
        return next;
    }

    public async Task<Exchange> NextWatchAsync()
    {
        var next = await NextAsync();
        Assert.True(next.IsWatch, $"a watch was expected, and this came: {next}");
        return next;
    }

    /// <summary>Aborts all connections and stops listening, to simulate a killed server.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        await _disposal.CancelAsync();
        await _server.DisposeAsync();
        _disposal.Dispose();
    }

    private async Task TakeAsync(HttpContext context)
    {
        using var breaking = _disposal.Token.Register(context.Abort);
        var exchange = new Exchange(context);
        await _requests.Writer.WriteAsync(exchange, context.RequestAborted);
        try
        {
            await exchange.Ended.WaitAsync(context.RequestAborted);
        }
        catch (OperationCanceledException)
        {
            // The client or the server closed the connection, so no response is needed.
        }
    }

    internal sealed class Exchange(HttpContext context)
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly string _url = $"{context.Request.Path}{context.Request.QueryString}";

        public IQueryCollection Query { get; } = new QueryCollection(context.Request.Query.ToDictionary());

        public string Path { get; } = context.Request.Path;

        public string Accept { get; } = context.Request.Headers.Accept.ToString();

        public bool IsWatch => Query["watch"] == "true";

        /// <summary>A task that completes when the test ends the response.</summary>
        public Task Ended => _ended.Task;

        public override string ToString() => _url;

        public async Task RespondAsync(string body, HttpStatusCode status = HttpStatusCode.OK)
        {
            context.Response.StatusCode = (int)status;
            context.Response.ContentType = "application/json";
            await context.Response.WriteAsync(body, TestContext.Current.CancellationToken);
            End();
        }

        public Task ThrottleAsync(int seconds)
        {
            context.Response.Headers.RetryAfter = $"{seconds}";
            return RespondAsync("Too many requests, please try again later.", HttpStatusCode.TooManyRequests);
        }

        /// <summary>Sends one watch event.</summary>
        public async Task SendAsync(string type, string item)
        {
            if (!context.Response.HasStarted)
            {
                context.Response.ContentType = "application/json";
            }

            await context.Response.Body.WriteAsync(
                Encoding.UTF8.GetBytes($$"""{"type":"{{type}}","object":{{item}}}""" + "\n"),
                TestContext.Current.CancellationToken
            );
            await context.Response.Body.FlushAsync(TestContext.Current.CancellationToken);
        }

        /// <summary>Ends the response normally, as an API server does when a watch times out.</summary>
        public void End() => _ended.TrySetResult();

        /// <summary>Aborts the connection.</summary>
        public void Break() => context.Abort();
    }
}
