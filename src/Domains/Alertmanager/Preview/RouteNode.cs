using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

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

    public IEnumerable<RouteNode> All => Routes.SelectMany(route => route.All).Prepend(this);

    /// <summary>Returns the root route of a configuration, or null if the configuration has no route.</summary>
    public static RouteNode? ReadRoot(ConfigNode? configuration)
    {
        if (configuration is not ConfigMapping root || root["route"] is not ConfigMapping route)
        {
            return null;
        }

        var withIntegrations = GetItems(root, "receivers")
            .Where(receiver => receiver.Any(field => field.Value is ConfigSequence { Count: > 0 }))
            .Select(receiver => GetText(receiver, "name"))
            .ToHashSet();
        return Read(route, inherited: "", withIntegrations);
    }

    private static RouteNode Read(ConfigMapping route, string inherited, HashSet<string> withIntegrations)
    {
        var receiver = GetText(route, "receiver") is { Length: > 0 } ownReceiver ? ownReceiver : inherited;
        return new(
            new(receiver, withIntegrations.Contains(receiver)),
            [.. RouteMatcher.ReadAll(route)],
            TrueValues.Contains(GetText(route, "continue")),
            [.. GetItems(route, "routes").Select(child => Read(child, receiver, withIntegrations))]
        );
    }

    private static IEnumerable<ConfigMapping> GetItems(ConfigMapping parent, string key) =>
        (parent[key] as ConfigSequence ?? []).OfType<ConfigMapping>();

    private static string GetText(ConfigMapping parent, string key) => (parent[key] as ConfigScalar)?.Text ?? "";
}
