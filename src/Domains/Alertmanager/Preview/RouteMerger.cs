using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>
/// Merges the AlertmanagerConfigs of a checkout into routes, without an Alertmanager manifest. The server's routes show which resources it
/// has merged, because their receivers are named <c>NAMESPACE/NAME/RECEIVER</c>.
/// </summary>
internal sealed class RouteMerger(CheckoutComparison checkout, RouteNode? live)
{
    public RouteNode? Merge(RouteNode? root, CheckoutVersion version)
    {
        var before = RenderAll(checkout.Before);
        var after = RenderAll(checkout.After);
        var names = before
            .Keys.Union(after.Keys)
            .Where(name => live is null || before.GetValueOrDefault(name) != after.GetValueOrDefault(name))
            .ToHashSet();
        if (root is null && names.Count == 0)
        {
            return null;
        }

        if (root is null)
        {
            checkout.Notes.Add("the routes of the base configuration are unknown. Set --alertmanager-url");
            root = RouteNode.ReadRoot(ConfigParser.Parse(RouteExplainer.UnknownBase))!;
        }

        var liveMerged = (live?.Routes ?? []).Where(IsMerged).ToList();
        var merged = liveMerged.FindAll(route => !names.Contains(FindResource(route)!));
        foreach (var (name, text) in RenderAll(version).Where(config => names.Contains(config.Key)))
        {
            var route = RouteNode.ReadRoot(ConfigParser.Parse(text))!;
            if (name == FindResource(root) || ListServers(version).Any(server => server.BaseConfig == name))
            {
                root = route;
            }
            else
            {
                merged.Add(Restrict(route, name, version, liveMerged.Find(candidate => FindResource(candidate) == name)));
            }
        }

        return root with
        {
            Routes = [.. merged, .. root.Routes.Except(liveMerged)],
        };
    }

    private RouteNode Restrict(RouteNode route, string name, CheckoutVersion version, RouteNode? liveRoute)
    {
        var namespaceName = name.Split('/')[0];
        var matcher = new RouteMatcher("namespace", ConfigRendering.FormatMatcher("namespace", "=", namespaceName));
        var isRestricted = ListServers(version) is [var server]
            ? server.RestrictsToNamespace(namespaceName)
            : liveRoute?.Matchers.Contains(matcher) ?? true;
        if (liveRoute is null)
        {
            var scope = isRestricted ? "the alerts of its namespace" : "all alerts";
            checkout.Notes.Add($"the preview assumes that Alertmanager selects the AlertmanagerConfig {name} for {scope}");
        }

        return route with
        {
            Continues = true,
            Matchers = isRestricted ? route.Matchers.Add(matcher) : route.Matchers,
        };
    }

    private bool IsMerged(RouteNode route) => route.Continues && FindResource(route) is { } name && name != FindResource(live!);

    private static string? FindResource(RouteNode route) =>
        route.Receiver.Name.Split('/') is [var namespaceName, var name, _, ..] ? $"{namespaceName}/{name}" : null;

    private static List<AlertmanagerManifest> ListServers(CheckoutVersion version) =>
        [.. version.Manifests.Manifests.OfType<AlertmanagerManifest>()];

    private static Dictionary<string, string> RenderAll(CheckoutVersion version) =>
        version
            .Manifests.Resources.OfType<AlertmanagerConfigManifest>()
            .Select(RoutingFiles.Render)
            .Where(rendering => rendering.Route is not null)
            .ToDictionary(
                rendering => rendering.Config.Name,
                rendering =>
                    ConfigWriter.Write(new() { { "route", rendering.Route! }, { "receivers", new ConfigSequence(rendering.Receivers) } })
            );
}
