using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Renders the routing tree for <c>explain</c>.</summary>
internal static class RouteText
{
    private const string AddedMark = " [added]";

    public static IEnumerable<string> Write(RouteNode? root, AlertmanagerManifest manifest)
    {
        if (root is null)
        {
            return [];
        }

        List<string> lines = ["", "Routes:", $"  all alerts -> {DescribeReceiver(root)}"];
        foreach (var route in root.Routes)
        {
            lines.AddRange(WriteSubtree(route, FindAddedMatcher(route, manifest), indent: "    "));
        }

        if (root.Routes.Any(route => FindAddedMatcher(route, manifest) is not null))
        {
            lines.Add(
                $" {AddedMark} The route of an AlertmanagerConfig matches only alerts with the label of its own namespace. "
                    + "To change this, set spec.alertmanagerConfigMatcherStrategy."
            );
        }

        return lines.Select(MarkdownText.ToPrintable);
    }

    private static IEnumerable<string> WriteSubtree(RouteNode route, RouteMatcher? addedMatcher, string indent)
    {
        var matcherTexts = route.Matchers.Select(matcher => matcher == addedMatcher ? matcher.Text + AddedMark : matcher.Text);
        var condition = string.Join(", ", matcherTexts.DefaultIfEmpty("all alerts"));
        var childLines = route.Routes.SelectMany(child => WriteSubtree(child, addedMatcher: null, $"{indent}  "));
        return childLines.Prepend($"{indent}{condition} -> {DescribeReceiver(route)}");
    }

    private static string DescribeReceiver(RouteNode route)
    {
        var integrationSuffix = route.Receiver.HasIntegrations ? "" : " (no integrations)";
        var continueSuffix = route.Continues ? ", continue" : "";
        return $"{route.Receiver.Name}{integrationSuffix}{continueSuffix}";
    }

    /// <summary>Finds the namespace matcher of a merged route, whose receivers are named <c>NAMESPACE/NAME/RECEIVER</c>.</summary>
    private static RouteMatcher? FindAddedMatcher(RouteNode route, AlertmanagerManifest manifest)
    {
        if (route.Receiver.Name.Split('/') is not [var namespaceName, var configName, _, ..])
        {
            return null;
        }

        var isBaseConfig = $"{namespaceName}/{configName}" == manifest.BaseConfigName;
        if (isBaseConfig || !manifest.RestrictsToNamespace(namespaceName))
        {
            return null;
        }

        var namespaceMatcherText = ConfigRendering.FormatMatcher("namespace", "=", namespaceName);
        return route.Matchers.FirstOrDefault(matcher => matcher.Text == namespaceMatcherText);
    }
}
