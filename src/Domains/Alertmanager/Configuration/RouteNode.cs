using GitOpsOperator.Preview.Impact;
using static GitOpsOperator.Domains.Alertmanager.Configuration.RouteTargets;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>A route with only the fields that select receivers, and that decide when and what they are sent.</summary>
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

    /// <summary>The configuration's inhibition rules. Only the root route has them.</summary>
    public IReadOnlyList<InhibitionRule> Inhibitions { get; init; } = [];

    /// <summary>The entries of the configuration's section <c>templates</c>. Only the root route has them.</summary>
    public IReadOnlyList<string> TemplatePatterns { get; init; } = [];

    public required RouteTimes Times { get; init; }

    public required ImmutableArray<Integration> Integrations { get; init; }

    public IEnumerable<RouteNode> SelfAndDescendants => Routes.SelectMany(route => route.SelfAndDescendants).Prepend(this);

    /// <summary>Returns the root route of a configuration, or null if the configuration has no route.</summary>
    public static RouteNode? ReadRoot(ConfigNode? configuration)
    {
        if (configuration is ConfigMapping root && root["route"] is ConfigMapping route)
        {
            var tree = ReadRouteTree(route, inheritedReceiverName: "", new(root));
            return tree with
            {
                Inhibitions = [.. ListItems(root, "inhibit_rules").Select(ReadInhibition)],
                TemplatePatterns = [.. ListTexts(root, "templates")],
            };
        }

        return null;
    }

    private static InhibitionRule ReadInhibition(ConfigMapping rule)
    {
        LabelMatcher[] ReadSide(string prefix) => [.. RouteMatcher.ReadAll(rule, prefix).Select(matcher => matcher.Condition)];

        return new(ReadSide("source_"), ReadSide("target_"), [.. ListTexts(rule, "equal")]);
    }

    private static RouteNode ReadRouteTree(ConfigMapping route, string inheritedReceiverName, RouteTargets targets)
    {
        var ownReceiverName = GetText(route, "receiver");
        var receiverName = ownReceiverName.Length > 0 ? ownReceiverName : inheritedReceiverName;
        var childRoutes = ListItems(route, "routes").Select(child => ReadRouteTree(child, receiverName, targets));
        return new(
            Receiver: targets.ReadReceiver(receiverName, route),
            Matchers: [.. RouteMatcher.ReadAll(route)],
            Continues: TrueValues.Contains(GetText(route, "continue")),
            Routes: [.. childRoutes]
        )
        {
            Times = RouteTimes.Read(route),
            Integrations = targets.ReadIntegrations(receiverName),
        };
    }

    private static string GetText(ConfigMapping parent, string key) => (parent[key] as ConfigScalar)?.Text ?? "";
}
