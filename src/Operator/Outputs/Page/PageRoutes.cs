using System.Net;
using System.Reflection;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Operator.Outputs.Page.Charts;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Outputs.Page;

/// <summary>
/// Serves the read-only web UI for clusters, pull requests and repositories. The UI loads no external resources, and the renderer
/// HTML-encodes every value.
/// </summary>
internal sealed class PageRoutes(
    string operatorId,
    string configMap,
    OperatorState state,
    IEnumerable<IClusterDomain> domains,
    ViewerFilter viewers,
    TimeProvider time,
    Func<Predicate<string>, IReadOnlySet<string>?, string> settings
) : IDisposable
{
    /// <summary>
    /// The content security policy. It allows only the operator's own script and stylesheet, so injected markup cannot run even if encoding
    /// fails.
    /// </summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'self'; "
        + "frame-ancestors 'none'";

    private const string Html = "text/html; charset=utf-8";

    internal static readonly string Version =
        typeof(PageRoutes).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "";

    private static readonly Lazy<byte[]> Style = new(() => ReadResource("page.css"));
    private static readonly Lazy<byte[]> Script = new(() => ReadResource("page.js"));

    private readonly FigureHistory _figures = new();
    private readonly LeaderClient _leader = new(time);
    private readonly ReportRoutes _reports = new(operatorId, Version, configMap, state, time);
    private readonly CommandRoutes _commands = new(state, domains, settings);
    private ITimer? _sampleTimer;

    public static void AddServices(IServiceCollection services) => services.AddScoped<HtmlRenderer>();

    public void Map(IEndpointRouteBuilder routes)
    {
        _sampleTimer = time.CreateTimer(_ => _figures.RecordSamples(state.Clusters.All), null, TimeSpan.Zero, FigureHistory.Interval);
        var pages = routes.MapGroup("").AddEndpointFilter(AddSecurityHeadersAsync);
        pages.MapGet(PageLinks.Style, () => Results.Bytes(Style.Value, "text/css; charset=utf-8"));
        pages.MapGet(PageLinks.Script, () => Results.Bytes(Script.Value, "text/javascript; charset=utf-8"));
        var viewerRoutes = pages.MapGroup("").AddEndpointFilter(viewers).AddEndpointFilter(ForwardToLeaderAsync);
        _reports.Map(viewerRoutes);
        _commands.Map(viewerRoutes);
        viewerRoutes.MapGet(
            PageLinks.Overview,
            (HttpContext context, HtmlRenderer renderer, string? q, string? phase) =>
                RenderAsync<Overview>(
                    renderer,
                    new()
                    {
                        [nameof(Overview.Clusters)] = ClusterList.Create(
                            [.. ReportedCluster.ListAll(state).Where(cluster => CanView(context, cluster.Repository))],
                            OverviewFilter.Parse(q, phase)
                        ),
                        [nameof(Overview.Pulls)] = ListPulls(context).ToImmutableArray(),
                        [nameof(Overview.Repositories)] = Repositories
                            .Where(repository => CanView(context, repository.Name))
                            .ToImmutableArray(),
                    }
                )
        );
        viewerRoutes.MapGet(
            "/clusters/{domain}/{namespace}/{name}",
            (HttpContext context, HtmlRenderer renderer, string domain, string @namespace, string name) =>
                ReportedCluster.Find(state, new(domain, @namespace, name)) is { } cluster && CanView(context, cluster.Repository)
                    ? RenderAsync<ClusterPage>(
                        renderer,
                        new() { [nameof(ClusterPage.Cluster)] = cluster, [nameof(ClusterPage.Charts)] = _figures.GetSeries(cluster.Report) }
                    )
                    : NotFound
        );
        viewerRoutes.MapGet(
            "/pulls/{repository}/{number}",
            (HttpContext context, HtmlRenderer renderer, string repository, string number) =>
                ListPulls(context).FirstOrDefault(view => view.Pull.Repository == repository && $"{view.Pull.Number}" == number) is { } pull
                    ? RenderAsync<PullPage>(renderer, new() { [nameof(PullPage.View)] = pull })
                    : NotFound
        );
    }

    public void Dispose()
    {
        _sampleTimer?.Dispose();
        _leader.Dispose();
    }

    private static byte[] ReadResource(string name)
    {
        using var stream = typeof(PageRoutes).Assembly.GetManifestResourceStream(name)!;
        using var copy = new MemoryStream();
        stream.CopyTo(copy);
        return copy.ToArray();
    }

    private static Task<IResult> NotFound => Task.FromResult(Results.Text("not found\n", statusCode: StatusCodes.Status404NotFound));

    private static bool CanView(HttpContext context, string repository) => ViewerFilter.GetViewer(context).CanView(repository);

    private IEnumerable<PullView> ListPulls(HttpContext context) =>
        state
            .PullRequests.All.Where(pull => CanView(context, pull.Repository))
            .Select(pull => new PullView(pull, state.Repositories[pull.Repository].Links));

    private IEnumerable<RepositoryView> Repositories =>
        state.Repositories.All.Select(repository => new RepositoryView(
            repository.Name,
            repository.Links,
            repository.Report.Revision,
            repository.Report.Error,
            state.StatusWriteErrors.GetValueOrDefault(repository.Name),
            repository.LastPolled is { } polledAt ? time.GetElapsedTime(polledAt) : null,
            [.. repository.Report.ListedFindings]
        )
        {
            Rollout = repository.Report.Rollout,
        });

    /// <summary>Forwards the request if this replica is a standby, because only the active replica has the current state.</summary>
    private async ValueTask<object?> ForwardToLeaderAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        var context = invocation.HttpContext;
        if (state.Leadership.HolderUrl is { } leader && !LeaderClient.IsForwardedByReplica(context.Request))
        {
            using var request = new HttpRequestMessage(
                HttpMethod.Get,
                new Uri(leader, context.Request.Path.ToUriComponent() + context.Request.QueryString.ToUriComponent())
            );
            if (context.Request.Headers.Authorization is [{ } token])
            {
                request.Headers.TryAddWithoutValidation("Authorization", token);
            }

            switch (await _leader.ForwardRequestAsync(request, context.RequestAborted))
            {
                case (HttpStatusCode.OK, var page, var type):
                    return Results.Bytes(page, type);
                case (HttpStatusCode.NotFound, _, _):
                    return await NotFound;
            }
        }

        return await next(invocation);
    }

    private static ValueTask<object?> AddSecurityHeadersAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        var headers = invocation.HttpContext.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = "no-store";
        return next(invocation);
    }

    private async Task<IResult> RenderAsync<TPage>(HtmlRenderer renderer, Dictionary<string, object?> parameters)
        where TPage : IComponent
    {
        parameters["Operator"] = new OperatorView(
            operatorId,
            Version,
            state.Leadership.IsLeader,
            state.Leadership.Holder,
            state.StopReason,
            time.GetUtcNow()
        );
        var html = await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync<TPage>(ParameterView.FromDictionary(parameters))).ToHtmlString()
        );
        return Results.Text(html, Html);
    }
}
