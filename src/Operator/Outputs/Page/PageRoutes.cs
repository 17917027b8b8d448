using System.Net;
using System.Reflection;
using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Operator.Outputs.Page.Charts;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Outputs.Viewers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Outputs.Page;

/// <summary>
/// Serves the read-only web UI for clusters, pull requests and repositories. The UI loads no external resources. The renderer
/// HTML-encodes every value, except for the output of <see cref="MarkdownHtml"/>.
/// </summary>
internal sealed class PageRoutes(
    string operatorId,
    string configMap,
    OperatorState state,
    IEnumerable<IClusterDomain> domains,
    ViewerFilter viewers,
    TimeProvider time,
    Func<Viewer, IReadOnlySet<string>?, string> settings,
    DriftHistory drifts
) : IDisposable
{
    /// <summary>
    /// The content security policy. It allows only the operator's own script and stylesheet, so injected markup cannot run even if encoding
    /// fails.
    /// </summary>
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'self'; "
        + "frame-ancestors 'none'";

    private const string Html = "text/html; charset=utf-8";

    internal static readonly string Version = typeof(PageRoutes)
        .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
        ?.InformationalVersion.Split('+')[0]
        ?? "";

    private static readonly Lazy<byte[]> Style = new(() => ReadResource("page.css"));
    private static readonly Lazy<byte[]> Script = new(() => ReadResource("page.js"));

    private readonly FigureHistory _figures = new();
    private readonly LeaderClient _leaderClient = new(time);
    private readonly ReportRoutes _reports = new(operatorId, Version, configMap, state, time);
    private readonly CommandRoutes _commands = new(state, domains, time, settings);
    private ITimer? _sampleTimer;

    /// <summary>The operator's name in comments and commit statuses, which distinguishes environments with the same operator ID.</summary>
    private string DisplayName =>
        state.Repositories.All.Select(repository => repository.StatusId).OfType<string>().Distinct().ToList() is [{ } statusId]
            ? statusId
            : operatorId;

    public static void AddServices(IServiceCollection services) => services.AddScoped<HtmlRenderer>();

    public void Map(IEndpointRouteBuilder routes)
    {
        StartSampling();

        var pages = routes.MapGroup("").AddEndpointFilter(AddSecurityHeadersAsync);
        pages.MapGet(PageLinks.Style, () => Results.Bytes(Style.Value, "text/css; charset=utf-8"));
        pages.MapGet(PageLinks.Script, () => Results.Bytes(Script.Value, "text/javascript; charset=utf-8"));

        // The viewer filter runs first, because a forwarded request carries the leader's access key.
        var viewerRoutes = pages.MapGroup("").AddEndpointFilter(viewers).AddEndpointFilter(ForwardToLeaderAsync);
        _reports.Map(viewerRoutes);
        _commands.Map(viewerRoutes);
        viewerRoutes.MapGet(PageLinks.Overview, (HttpContext context, string? q, string? phase) =>
            RenderOverviewAsync(context, OverviewFilter.Parse(q, phase))
        );
        viewerRoutes.MapGet("/clusters/{domain}/{namespace}/{name}", (HttpContext context, string domain, string @namespace, string name) =>
            RenderClusterPageAsync(context, new(domain, @namespace, name))
        );
        viewerRoutes.MapGet("/pulls/{repository}/{number}", (HttpContext context, string repository, string number) =>
            RenderPullPageAsync(context, repository, number)
        );
    }

    /// <summary>Starts recording the drift history and the measurements for the charts.</summary>
    private void StartSampling()
    {
        state.Clusters.Changed += RecordDrift;
        _sampleTimer = time.CreateTimer(_ => _figures.RecordSamples(state.Clusters.All), null, TimeSpan.Zero, FigureHistory.Interval);
    }

    public void RecordDrift(ClusterChangeNotice notice)
    {
        if (state.Clusters.Find(notice.Cluster) is var (_, report))
        {
            drifts.Record(report, time.GetUtcNow());
        }
        else
        {
            drifts.Forget(notice.Cluster);
        }
    }

    public void Dispose()
    {
        state.Clusters.Changed -= RecordDrift;
        _sampleTimer?.Dispose();
        _leaderClient.Dispose();
    }

    private static byte[] ReadResource(string name)
    {
        using var stream = typeof(PageRoutes).Assembly.GetManifestResourceStream(name)!;
        using var copy = new MemoryStream();
        stream.CopyTo(copy);
        return copy.ToArray();
    }

    private static bool CanView(HttpContext context, ReportedCluster cluster) =>
        ViewerFilter.GetViewer(context).CanView(cluster.Repository, cluster.Report.Cluster);

    private Task<IResult> RenderOverviewAsync(HttpContext context, OverviewFilter filter)
    {
        var pulls = state.Repositories.All.SelectMany(repository => ListPulls(context, repository.Name));
        var parameters = new Dictionary<string, object?>
        {
            [nameof(Overview.Clusters)] = ClusterList.Create([.. ListClusters(context)], filter),
            [nameof(Overview.Pulls)] = pulls.Where(report => report.IsActive).ToImmutableArray(),
        };
        return RenderAsync<Overview>(context, parameters);
    }

    private Task<IResult> RenderClusterPageAsync(HttpContext context, ClusterKey clusterKey)
    {
        var cluster = ReportedCluster.Find(state, clusterKey);
        if (cluster is null || !CanView(context, cluster))
        {
            return RenderNotFoundAsync(context);
        }

        return RenderAsync<ClusterPage>(
            context,
            new()
            {
                [nameof(ClusterPage.Cluster)] = cluster,
                [nameof(ClusterPage.Charts)] = _figures.GetSeries(cluster.Report),
                [nameof(ClusterPage.Drifts)] = drifts.List(cluster.Report, time.GetUtcNow()),
            },
            cluster.Repository
        );
    }

    private Task<IResult> RenderPullPageAsync(HttpContext context, string repository, string number)
    {
        var report = ListPulls(context, repository).FirstOrDefault(candidate => $"{candidate.Pull.Number}" == number);
        if (report is null)
        {
            var isLoading = ViewerFilter.GetViewer(context).CanViewPulls(repository) && state.PullRequests.IsLoading(repository);
            return RenderNotFoundAsync(context, isLoading);
        }

        var clusters = ListClusters(context).IntersectBy(report.Clusters, cluster => cluster.Report.Cluster);
        var clusterList = ClusterList.Create([.. clusters], new(Text: "", Phase: null));
        return RenderAsync<PullPage>(
            context,
            new() { [nameof(PullPage.Report)] = report, [nameof(PullPage.Clusters)] = clusterList },
            repository
        );
    }

    /// <summary>An operator that has just started knows no clusters yet. With status 503, an open page keeps its content.</summary>
    private Task<IResult> RenderNotFoundAsync(HttpContext context, bool isLoading = false)
    {
        var isStarting = state.Repositories.All.Any(repository =>
            repository is { Name: not AppliedSource.Name, LastPolled: null, Report.Error: null }
        );
        var mayExist = isLoading || isStarting || !state.Leadership.IsLeader;
        var statusCode = mayExist ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status404NotFound;
        return RenderAsync<NotFoundPage>(context, new() { [nameof(NotFoundPage.MayExist)] = mayExist }, statusCode: statusCode);
    }

    private IEnumerable<ReportedCluster> ListClusters(HttpContext context) =>
        ReportedCluster.ListAll(state).Where(cluster => CanView(context, cluster)).Select(CountRevertedEdits);

    private ReportedCluster CountRevertedEdits(ReportedCluster cluster)
    {
        var now = time.GetUtcNow();
        var recentEdits = drifts.ListResolved(cluster.Report, now).Where(edit => now - edit.ResolvedAt < TimeSpan.FromDays(1));
        return cluster with { RevertedEditCount = recentEdits.Count() };
    }

    private ImmutableArray<PullReport> ListPulls(HttpContext context, string repository) =>
        ViewerFilter.GetViewer(context).CanViewPulls(repository) ? state.PullRequests.List(repository) : [];

    private IEnumerable<RepositoryView> ListRepositories(Viewer viewer) =>
        viewer
            .ListRepositories(state)
            .Select(repository => new RepositoryView(
                repository.Name,
                repository.Links,
                repository.Report.Revision,
                repository.Report.Error,
                viewer.Redact(state.StatusWriteErrors.GetValueOrDefault(repository.Name)),
                repository.LastPolled is { } polledAt ? time.GetElapsedTime(polledAt) : null,
                [.. repository.Report.ListedFindings]
            )
            {
                PullRequestError = viewer.Redact(state.PullRequests.FindError(repository.Name)),
                AppliedRevision = repository.Applied?.Revision,
                Rollout = repository.Report.Rollout,
            });

    /// <summary>Forwards the request if this replica is a standby, because only the active replica has the current state.</summary>
    private async ValueTask<object?> ForwardToLeaderAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        var context = invocation.HttpContext;
        var leaderUrl = state.Leadership.HolderUrl;
        if (leaderUrl is null || LeaderClient.IsForwardedByReplica(context.Request))
        {
            return await next(invocation);
        }

        using var request = CreateLeaderRequest(leaderUrl, context.Request);
        var response = await _leaderClient.ForwardRequestAsync(request, context.RequestAborted);
        return response switch
        {
            { StatusCode: HttpStatusCode.OK } => Results.Bytes(response.Body, response.ContentType),
            { StatusCode: HttpStatusCode.NotFound } => Results.Text(response.Body, response.ContentType, StatusCodes.Status404NotFound),
            _ => await next(invocation),
        };
    }

    private HttpRequestMessage CreateLeaderRequest(Uri leaderUrl, HttpRequest originalRequest)
    {
        var pathAndQuery = originalRequest.Path.ToUriComponent() + originalRequest.QueryString.ToUriComponent();
        var request = new HttpRequestMessage(HttpMethod.Get, new Uri(leaderUrl, pathAndQuery));
        request.Headers.TryAddWithoutValidation(ViewerFilter.KeyHeader, state.Leadership.HolderAccessKey);
        if (originalRequest.Headers.Authorization is [{ } authorizationHeader])
        {
            request.Headers.TryAddWithoutValidation("Authorization", authorizationHeader);
        }

        return request;
    }

    private static ValueTask<object?> AddSecurityHeadersAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        var headers = invocation.HttpContext.Response.Headers;
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = "no-store";
        return next(invocation);
    }

    /// <param name="repository">The only repository whose errors affect the page, or null for all repositories.</param>
    private async Task<IResult> RenderAsync<TPage>(
        HttpContext context,
        Dictionary<string, object?> parameters,
        string? repository = null,
        int statusCode = StatusCodes.Status200OK
    )
        where TPage : IComponent
    {
        var renderer = context.RequestServices.GetRequiredService<HtmlRenderer>();
        var repositories = ListRepositories(ViewerFilter.GetViewer(context)).Where(view => repository is null || view.Name == repository);
        parameters["Operator"] = new OperatorView(
            DisplayName,
            Version,
            state.Leadership.IsLeader,
            state.Leadership.Holder,
            state.StopReason,
            time.GetUtcNow()
        )
        {
            Repositories = [.. repositories],
        };
        var html = await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync<TPage>(ParameterView.FromDictionary(parameters))).ToHtmlString()
        );
        return Results.Text(html, Html, statusCode: statusCode);
    }
}
