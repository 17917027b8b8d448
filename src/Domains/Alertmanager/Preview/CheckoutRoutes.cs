using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview.Checkouts;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Determines the routes for <c>preview</c>. It applies the routing changes in the checkout to the server's routes.</summary>
/// <param name="imageFolder">The folder of amtool in the container image.</param>
internal sealed class CheckoutRoutes(string imageFolder) : ICheckoutReader<RouteChange>
{
    private readonly RemoteServerOptions _serverOptions = new(
        "alertmanager",
        "URL of Alertmanager, with any path prefix. Without it, only routes in the folder are known"
    );
    private readonly Option<string?> _amtoolOption = new("--amtool")
    {
        Description = "amtool, or a directory with amtool or VERSION/amtool. Defaults to a search of PATH",
        HelpName = "PATH",
    };
    private RemoteServer? _server;

    public IEnumerable<Option> Options => [.. _serverOptions.All, _amtoolOption];

    public async Task<(RouteChange, CheckoutReport)> ReadAsync(
        CheckoutComparison checkout,
        ParseResult parsed,
        CancellationToken cancellationToken
    )
    {
        var report = new CheckoutReport();
        new ManifestChanges(checkout, report, AlertmanagerConfigKind.All[0]).AddToReport(
            RouteMerger.FindServer(checkout.After) is not null
        );
        var amtoolPath = ConfigurationTool.FindProgram("amtool", parsed.GetValue(_amtoolOption), imageFolder);
        var comparison = new RoutingComparison(checkout, report);
        var validation = new RoutingValidation(checkout, report, amtoolPath);
        await comparison.ReportAndValidateChangesAsync(validation, cancellationToken);
        var templates = new CheckoutTemplates(checkout, report, amtoolPath);
        templates.ReportAsNotPreviewed(comparison.TemplatePatterns);
        foreach (var file in templates.ListChangedFiles(comparison.TemplatePatterns))
        {
            await validation.ValidateTemplateAsync(file, cancellationToken);
        }

        if (checkout.IsOffline)
        {
            return (CreateUnknownRoutes("receivers are unknown, because --validate-only is set"), report);
        }

        _server = _serverOptions.CreateServerIfConfigured(parsed);
        RouteNode? liveRoot;
        try
        {
            liveRoot = _server is null ? null : await QueryRootRouteAsync(_server, checkout.RequestTimeout, cancellationToken);
        }
        catch (QueryException error)
        {
            report.ServerErrors.Add(error.Message);
            return (CreateUnknownRoutes($"receivers are unknown, because {error.Message}"), report);
        }

        var (baseRootBefore, baseRootAfter) = comparison.SelectBaseRoutesAndAddNotes(liveRoot);
        var merger = new RouteMerger(checkout, report, liveRoot);
        var (rendererBefore, rendererAfter) = templates.CreateRenderersAndMarkCompared(baseRootBefore, baseRootAfter);
        var routesBefore = RoutingTree.Create(merger.Merge(baseRootBefore, isAfterChange: false), rendererBefore);
        var routesAfter = RoutingTree.Create(merger.Merge(baseRootAfter, isAfterChange: true), rendererAfter);
        report.ChangesRoutes |= routesBefore?.Digest != routesAfter?.Digest;
        return (new(routesBefore, routesAfter, "receivers are unknown without the routes. Set --alertmanager-url"), report);
    }

    private static async Task<RouteNode> QueryRootRouteAsync(RemoteServer server, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var roots = await server.QueryAsync("api/v2/status", ParseRootRouteFromStatus, timeout, cancellationToken);
        return roots[0];
    }

    private static RouteChange CreateUnknownRoutes(string reason) => new(null, null, reason);

    public void Dispose() => _server?.Dispose();

    private static RouteNode ParseRootRouteFromStatus(ReadOnlyMemory<byte> json)
    {
        var configurationYaml = JsonElement.Parse(json.Span).GetProperty("config").GetProperty("original").ToString();
        return RouteNode.ReadRoot(ConfigParser.Parse(configurationYaml)) ?? throw new JsonException("The configuration has no route");
    }
}
