using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Reconcile.Plans;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Outputs.Commands;

/// <summary>
/// Serves the results of the <c>plan</c>, <c>diff</c> and <c>explain</c> commands from the running operator's state. Also serves the
/// operator's settings, so that a command can plan local manifests with the same settings.
/// </summary>
/// <param name="renderSettings">
/// Renders the settings as YAML. The second argument lists the namespaces of the clusters in the viewer's repositories, or is null for
/// all namespaces.
/// </param>
internal sealed class CommandRoutes(
    OperatorState state,
    IEnumerable<IClusterDomain> domains,
    TimeProvider time,
    Func<Viewer, IReadOnlySet<string>?, string> renderSettings
)
{
    public const string Refresh = "/api/refresh";
    public const string Plan = "plan";
    public const string Drift = "drift";
    public const string Explanation = "explanation";
    public const string ReleaseMismatch = "the CLI and the operator are from different releases. Upgrade both together";

    private const string Cluster = "/api/clusters/{domain}/{namespace}/{name}";

    /// <summary>Every plan reads the settings first, so the protocol in this path stops a CLI that would misread the responses.</summary>
    public static readonly string Settings = $"/api/settings/{ReportRoutes.Protocol}";

    public static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(8);

    public static string GetPath(ClusterKey cluster, string query) =>
        $"/api/clusters/{Uri.EscapeDataString(cluster.Domain)}/{Uri.EscapeDataString(cluster.Namespace)}/"
        + $"{Uri.EscapeDataString(cluster.Name)}/{query}";

    /// <param name="isConverged">Whether the operator has applied all changes from Git.</param>
    public static CommandResponse RenderDrift(ClusterKey cluster, ImmutableArray<DriftEntry> drifts, bool isConverged = true) =>
        new(
            GetDriftVerdict(drifts),
            DriftFiles.RenderText(cluster, drifts, isConverged),
            DriftFiles.RenderMarkdown(cluster, drifts, isConverged),
            DriftFiles.RenderJson(cluster, drifts)
        );

    private static PlanVerdict GetDriftVerdict(ImmutableArray<DriftEntry> drifts)
    {
        if (drifts.Any(drift => drift.IsOpen))
        {
            return PlanVerdict.Changes;
        }

        var hasUncheckedFields = drifts.Any(drift => drift.Fact.IsNotChecked);
        return hasUncheckedFields ? PlanVerdict.Waits : PlanVerdict.NothingToDo;
    }

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Settings, (HttpContext context) => Results.Text(RenderSettings(ViewerFilter.GetViewer(context)), "application/yaml"));
        routes.MapGet("/api/settings/{protocol?}", RejectOtherProtocol);
        routes.MapGet(Refresh, (HttpContext context, string? cluster, string? @namespace) => RefreshAsync(context, cluster, @namespace));
        routes.MapGet($"{Cluster}/{Explanation}", (HttpContext context, string domain, string @namespace, string name) =>
            ServeExplanation(context, new(domain, @namespace, name))
        );
        routes.MapGet($"{Cluster}/{Plan}", (HttpContext context, string domain, string @namespace, string name, bool? verbose) =>
            ServePlan(context, new(domain, @namespace, name), isVerbose: verbose ?? false)
        );
        routes.MapGet($"{Cluster}/{Drift}", (HttpContext context, string domain, string @namespace, string name) =>
            ServeDrift(context, new(domain, @namespace, name))
        );
    }

    private static IResult NotFound => Results.Text("not found\n", statusCode: StatusCodes.Status404NotFound);

    /// <summary>The message is the reason phrase, because that is the only part of a failed response that the CLI prints.</summary>
    private static IResult RejectOtherProtocol(HttpContext context)
    {
        context.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = ReleaseMismatch;
        return Results.StatusCode(StatusCodes.Status409Conflict);
    }

    private static IResult ToJsonResult(CommandResponse response) => Results.Json(response, OperatorStatusDto.Json);

    /// <summary>
    /// Observes the selected clusters again, because a change inside a server causes no watch event. Responds with the clusters whose
    /// reports are still older than the request, for example because a long step is running.
    /// </summary>
    private async Task<IResult> RefreshAsync(HttpContext context, string? clusterName, string? namespaceName)
    {
        // A standby answers only if it cannot reach the leader, so it cannot confirm any observation.
        if (!state.Leadership.IsLeader)
        {
            return NotFound;
        }

        var passes = state
            .Clusters.All.Select(report => report.Cluster)
            .Where(cluster => (clusterName ?? $"{cluster}") == $"{cluster}" && (namespaceName ?? cluster.Namespace) == cluster.Namespace)
            .Select(cluster =>
                (Name: $"{cluster}", Task: FindVisibleDomain(context, cluster)?.RefreshReportAsync(cluster) ?? Task.CompletedTask)
            )
            .ToList();

        // The standby that has forwarded a request waits only briefly, and would then report no stale cluster.
        var timeout = LeaderClient.IsForwardedByReplica(context.Request) ? LeaderClient.Deadline * 2 / 3 : RefreshTimeout;
        await Task.WhenAll(passes.Select(pass => pass.Task))
            .WaitAsync(timeout, time, context.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Results.Json(passes.Where(pass => !pass.Task.IsCompleted).Select(pass => pass.Name).ToArray(), OperatorStatusDto.Json);
    }

    /// <summary>Omits the warnings that the cluster's status already shows.</summary>
    private IResult ServeExplanation(HttpContext context, ClusterKey cluster)
    {
        var report = state.Clusters.Find(cluster)?.Report;
        var omittedFindings = (report?.Findings ?? []).Select(finding => finding.TrimEnd('.')).ToHashSet();
        var explanation = FindVisibleDomain(context, cluster)?.Explain(cluster, warning => omittedFindings.Contains(warning.TrimEnd('.')));
        return explanation is null ? NotFound : Results.Text(explanation);
    }

    private IResult ServePlan(HttpContext context, ClusterKey cluster, bool isVerbose)
    {
        var plan = FindVisibleDomain(context, cluster)?.Plan(cluster);
        return plan is null ? NotFound : ToJsonResult(CommandResponse.FromForecast(plan, isVerbose));
    }

    private IResult ServeDrift(HttpContext context, ClusterKey cluster)
    {
        if (!IsVisible(ViewerFilter.GetViewer(context), cluster))
        {
            return NotFound;
        }

        var report = state.Clusters.Find(cluster)?.Report;
        return report is null
            ? NotFound
            : ToJsonResult(RenderDrift(report.Cluster, report.ListDriftResults(), isConverged: report.Phase == ClusterPhase.Converged));
    }

    private string RenderSettings(Viewer viewer) =>
        renderSettings(viewer, viewer.Repositories is { } repositoryNames ? ListNamespaces(repositoryNames) : null);

    private HashSet<string> ListNamespaces(IEnumerable<string> repositories)
    {
        HashSet<string> namespaces = [];
        foreach (var repository in repositories)
        {
            namespaces.UnionWith(state.Clusters.ListByRepository(repository).Select(report => report.Cluster.Namespace));
            namespaces.UnionWith(state.Clusters.ListUnobservedClusters(repository).Select(cluster => cluster.Namespace));
        }

        return namespaces;
    }

    private IClusterDomain? FindVisibleDomain(HttpContext context, ClusterKey cluster) =>
        IsVisible(ViewerFilter.GetViewer(context), cluster) ? domains.FirstOrDefault(domain => domain.Domain == cluster.Domain) : null;

    /// <summary>
    /// Returns true if the viewer may see the cluster. If the viewer is restricted, an unknown cluster is hidden.
    /// </summary>
    private bool IsVisible(Viewer viewer, ClusterKey cluster)
    {
        if (viewer.CanViewAll)
        {
            return true;
        }

        var repositoryName = state.Clusters.Find(cluster)?.Repository;
        return repositoryName is not null && viewer.CanView(repositoryName, cluster);
    }
}
