using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;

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

        var addedMatchers = root.Routes.Select(route => FindAddedMatcher(route, manifest)).ToList();
        List<string> lines = ["", "Routes:", $"  all alerts -> {Describe(root)}"];
        lines.AddRange(root.Routes.Zip(addedMatchers).SelectMany(entry => Write(entry.First, entry.Second, "    ")));
        if (addedMatchers.Exists(matcher => matcher is not null))
        {
            lines.Add(
                $" {AddedMark} The route of an AlertmanagerConfig matches only alerts with the label of its own namespace. "
                    + "To change this, set spec.alertmanagerConfigMatcherStrategy."
            );
        }

        return lines.Select(MarkdownText.ToPrintable);
    }

    private static IEnumerable<string> Write(RouteNode route, RouteMatcher? addedMatcher, string indent)
    {
        var matchers = route.Matchers.Select(matcher => matcher == addedMatcher ? matcher.Text + AddedMark : matcher.Text);
        var line = $"{indent}{string.Join(", ", matchers.DefaultIfEmpty("all alerts"))} -> {Describe(route)}";
        return route.Routes.SelectMany(child => Write(child, addedMatcher: null, $"{indent}  ")).Prepend(line);
    }

    private static string Describe(RouteNode route) =>
        $"{route.Receiver.Name}{(route.Receiver.HasIntegrations ? "" : " (no integrations)")}{(route.Continues ? ", continue" : "")}";

    /// <summary>Finds the namespace matcher of a merged route, whose receivers are named <c>NAMESPACE/NAME/RECEIVER</c>.</summary>
    private static RouteMatcher? FindAddedMatcher(RouteNode route, AlertmanagerManifest manifest)
    {
        if (route.Receiver.Name.Split('/') is not [var namespaceName, var name, _, ..] || $"{namespaceName}/{name}" == manifest.BaseConfig)
        {
            return null;
        }

        var text = ConfigRendering.FormatMatcher("namespace", "=", namespaceName);
        return manifest.RestrictsToNamespace(namespaceName) ? route.Matchers.FirstOrDefault(matcher => matcher.Text == text) : null;
    }
}
