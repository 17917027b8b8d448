using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>A route with only the fields that select receivers. It contains none of the configuration's credentials.</summary>
/// <param name="Receiver">The route's own receiver, or the receiver that it inherits.</param>
internal sealed record RouteNode(
    AlertReceiver Receiver,
    ImmutableArray<RouteMatcher> Matchers,
    bool Continues,
    ImmutableArray<RouteNode> Routes
)
{
    /// <summary>The values that Alertmanager's YAML 1.1 parser reads as true.</summary>
    private static readonly HashSet<string> TrueValues = new(["true", "yes", "on", "y"], StringComparer.OrdinalIgnoreCase);

    public IEnumerable<RouteNode> SelfAndDescendants => Routes.SelectMany(route => route.SelfAndDescendants).Prepend(this);

    /// <summary>Returns the root route of a configuration, or null if the configuration has no route.</summary>
    public static RouteNode? ReadRoot(ConfigNode? configuration)
    {
        if (configuration is ConfigMapping root && root["route"] is ConfigMapping route)
        {
            var receiversWithIntegrations = GetItems(root, "receivers")
                .Where(HasIntegrations)
                .Select(receiver => GetText(receiver, "name"));
            return ReadRouteTree(route, inheritedReceiverName: "", [.. receiversWithIntegrations]);
        }

        return null;
    }

    private static bool HasIntegrations(ConfigMapping receiver) => receiver.Any(field => field.Value is ConfigSequence { Count: > 0 });

    private static RouteNode ReadRouteTree(ConfigMapping route, string inheritedReceiverName, HashSet<string> receiversWithIntegrations)
    {
        var ownReceiverName = GetText(route, "receiver");
        var receiverName = ownReceiverName.Length > 0 ? ownReceiverName : inheritedReceiverName;
        var childRoutes = GetItems(route, "routes").Select(child => ReadRouteTree(child, receiverName, receiversWithIntegrations));
        return new(
            Receiver: new(receiverName, receiversWithIntegrations.Contains(receiverName)),
            Matchers: [.. RouteMatcher.ReadAll(route)],
            Continues: TrueValues.Contains(GetText(route, "continue")),
            Routes: [.. childRoutes]
        );
    }

    private static IEnumerable<ConfigMapping> GetItems(ConfigMapping parent, string key) =>
        (parent[key] as ConfigSequence ?? []).OfType<ConfigMapping>();

    private static string GetText(ConfigMapping parent, string key) => (parent[key] as ConfigScalar)?.Text ?? "";
}
