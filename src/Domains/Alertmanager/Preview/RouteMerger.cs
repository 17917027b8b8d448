using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>
/// Merges the AlertmanagerConfigs of a checkout into routes, without an Alertmanager manifest. The server's routes show which resources it
/// has merged, because their receivers are named <c>NAMESPACE/NAME/RECEIVER</c>.
/// </summary>
internal sealed class RouteMerger(CheckoutComparison checkout, CheckoutReport report, RouteNode? liveRoot)
{
    public RouteNode? Merge(RouteNode? baseRoot, CheckoutVersion version)
    {
        var configNames = ListConfigNamesToTakeFromCheckout();
        if (baseRoot is null && configNames.Count == 0)
        {
            return null;
        }

        var root = baseRoot ?? CreatePlaceholderRootAndAddNote();

        var liveConfigRoutes = (liveRoot?.Routes ?? []).Where(IsMergedConfigRoute).ToList();
        var configRoutes = liveConfigRoutes.FindAll(route => !configNames.Contains(FindConfigName(route)!));
        foreach (var (configName, yaml) in RenderYamlByConfigName(version).Where(config => configNames.Contains(config.Key)))
        {
            var route = RouteNode.ReadRoot(ConfigParser.Parse(yaml))!;
            var isBaseConfig =
                configName == FindConfigName(root) || ListServers(version).Any(server => server.BaseConfigName == configName);
            if (isBaseConfig)
            {
                root = route;
            }
            else
            {
                var liveRoute = liveConfigRoutes.Find(candidate => FindConfigName(candidate) == configName);
                configRoutes.Add(ScopeRouteAndNoteAssumption(route, configName, version, liveRoute));
            }
        }

        var baseRoutes = root.Routes.Except(liveConfigRoutes);
        return root with { Routes = [.. configRoutes, .. baseRoutes] };
    }

    /// <summary>Lists the changed AlertmanagerConfigs, or all of them if the server's routes are unknown.</summary>
    private HashSet<string> ListConfigNamesToTakeFromCheckout()
    {
        var oldYamlByName = RenderYamlByConfigName(checkout.Before);
        var newYamlByName = RenderYamlByConfigName(checkout.After);
        var allNames = oldYamlByName.Keys.Union(newYamlByName.Keys);
        if (liveRoot is null)
        {
            return [.. allNames];
        }

        return [.. allNames.Where(name => oldYamlByName.GetValueOrDefault(name) != newYamlByName.GetValueOrDefault(name))];
    }

    private RouteNode ScopeRouteAndNoteAssumption(RouteNode route, string name, CheckoutVersion version, RouteNode? liveRoute)
    {
        var namespaceName = name.Split('/')[0];
        var namespaceMatcher = new RouteMatcher(ConfigRendering.FormatMatcher("namespace", "=", namespaceName));
        var appearsRestricted = liveRoute is null || liveRoute.Matchers.Contains(namespaceMatcher);
        var isRestricted = ListServers(version) is [var onlyServer] ? onlyServer.RestrictsToNamespace(namespaceName) : appearsRestricted;
        if (liveRoute is null)
        {
            var scope = isRestricted ? "the alerts of its namespace" : "all alerts";
            report.Notes.Add($"the preview assumes that Alertmanager selects the AlertmanagerConfig {name} for {scope}");
        }

        return route with
        {
            Continues = true,
            Matchers = isRestricted ? route.Matchers.Add(namespaceMatcher) : route.Matchers,
        };
    }

    private RouteNode CreatePlaceholderRootAndAddNote()
    {
        report.Notes.Add("the routes of the base configuration are unknown. Set --alertmanager-url");
        return RouteNode.ReadRoot(ConfigParser.Parse(RouteExplainer.UnknownBase))!;
    }

    private bool IsMergedConfigRoute(RouteNode route) =>
        route.Continues && FindConfigName(route) is { } name && name != FindConfigName(liveRoot!);

    private static string? FindConfigName(RouteNode route) =>
        route.Receiver.Name.Split('/') is [var namespaceName, var name, _, ..] ? $"{namespaceName}/{name}" : null;

    private static List<AlertmanagerManifest> ListServers(CheckoutVersion version) =>
        [.. version.Manifests.Manifests.OfType<AlertmanagerManifest>()];

    private static Dictionary<string, string> RenderYamlByConfigName(CheckoutVersion version)
    {
        var yamlByConfigName = new Dictionary<string, string>();
        foreach (var config in version.Manifests.Resources.OfType<AlertmanagerConfigManifest>())
        {
            var rendering = RoutingFiles.RenderWithoutSecrets(config);
            if (rendering.Route is { } route)
            {
                var configuration = new ConfigMapping { { "route", route }, { "receivers", new ConfigSequence(rendering.Receivers) } };
                yamlByConfigName.Add(config.Name, ConfigWriter.Write(configuration));
            }
        }

        return yamlByConfigName;
    }
}
