using System.Net;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Outputs.Page;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.OperatorKit.Toy;
using GitOpsOperator.Reconcile.Engine.Contract;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.OperatorKit.Page;

/// <summary>Serves the operator's web UI from a state that the test provides.</summary>
internal sealed class ServedPage : IAsyncDisposable
{
    private readonly PageRoutes _routes;
    private readonly HttpServer _server;
    private readonly HttpClient _client;

    private ServedPage(PageRoutes routes, HttpServer server)
    {
        _routes = routes;
        _server = server;
        _client = new() { BaseAddress = server.Address };
    }

    public Uri Address => _server.Address;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static Task<ServedPage> StartAsync(PageSample sample, params ImmutableArray<Viewer> viewers) =>
        StartWithAsync(new RecordingDomain(), sample, viewers);

    public static Task<ServedPage> StartWithAsync(IClusterDomain domain, PageSample sample, params ImmutableArray<Viewer> viewers) =>
        StartAsync(domain, sample, viewers, poll: null);

    /// <param name="poll">The handler for requests to poll the repositories.</param>
    public static Task<ServedPage> StartPollingAsync(PageSample sample, Func<HttpRequest, IResult> poll) =>
        StartAsync(new RecordingDomain(), sample, [], poll);

    private static async Task<ServedPage> StartAsync(
        IClusterDomain domain,
        PageSample sample,
        ImmutableArray<Viewer> viewers,
        Func<HttpRequest, IResult>? poll
    )
    {
        var routes = new PageRoutes(
            "production",
            "gitops-operator-system/gitops-operator-production",
            sample.State,
            [domain],
            new(viewers, sample.State.Leadership, NullLogger<ViewerFilter>.Instance),
            sample.Time,
            (_, namespaces) => $"operatorId: production\nnamespaces: [{string.Join(", ", namespaces ?? new HashSet<string> { "all" })}]\n",
            new(_ => [])
        );
        return new(routes, await HttpServer.StartAsync(new(IPAddress.Loopback, 0), null, PageRoutes.AddServices, Map, Token));

        void Map(IEndpointRouteBuilder builder)
        {
            routes.Map(builder);
            if (poll is not null)
            {
                builder.MapPost(PollRoutes.Poll, poll);
            }
        }
    }

    public Task<string> GetAsync(string path) => _client.GetStringAsync(path, Token);

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
        _routes.Dispose();
    }
}
