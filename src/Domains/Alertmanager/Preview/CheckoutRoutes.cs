using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Determines the routes for <c>preview</c>. It applies the routing changes in the checkout to the server's routes.</summary>
/// <param name="imageFolder">The folder of amtool in the container image.</param>
internal sealed class CheckoutRoutes(string imageFolder) : ICheckoutReader<RouteChange>
{
    private readonly RemoteServerOptions _access = new(
        "alertmanager",
        "URL of Alertmanager, with any path prefix. Without it, only routes in the folder are known"
    );
    private readonly Option<string?> _amtool = new("--amtool")
    {
        Description = "amtool, or a directory with amtool or VERSION/amtool. Defaults to a search of PATH",
        HelpName = "PATH",
    };
    private RemoteServer? _server;

    public IEnumerable<Option> Options => [.. _access.All, _amtool];

    public async Task<RouteChange> ReadAsync(CheckoutComparison checkout, ParseResult parsed, CancellationToken cancellationToken)
    {
        new ManifestChanges(checkout, AlertmanagerConfigKind.All[0]).Report();
        var program = ConfigurationTool.FindProgram("amtool", parsed.GetValue(_amtool), imageFolder);
        var sources = new RoutingComparison(checkout);
        await sources.ReportAsync(new(checkout, program), cancellationToken);
        if (checkout.IsOffline)
        {
            return new(null, null, "receivers are unknown, because --validate-only is set");
        }

        _server = _access.Connect(parsed);
        RouteNode? live;
        try
        {
            live = _server is null
                ? null
                : (await _server.QueryAsync("api/v2/status", ParseStatus, checkout.RequestTimeout, cancellationToken))[0];
        }
        catch (QueryException error)
        {
            checkout.ServerErrors.Add(error.Message);
            return new(null, null, $"receivers are unknown, because {error.Message}");
        }

        var (before, after) = sources.SelectBase(live);
        var merger = new RouteMerger(checkout, live);
        var amtool = new AmtoolRouting(_ => program, RoutingValidation.InstallAdvice);
        return new(
            CreateRoutes(before, checkout.Before),
            CreateRoutes(after, checkout.After),
            "receivers are unknown without the routes. Set --alertmanager-url"
        );

        AmtoolRoutes? CreateRoutes(RouteNode? root, CheckoutVersion version) =>
            merger.Merge(root, version) is { } merged ? new(merged, version: null, amtool) : null;
    }

    public void Dispose() => _server?.Dispose();

    private static RouteNode ParseStatus(ReadOnlyMemory<byte> json) =>
        RouteNode.ReadRoot(ConfigParser.Parse($"{JsonElement.Parse(json.Span).GetProperty("config").GetProperty("original")}"))
        ?? throw new JsonException("The configuration has no route");
}
