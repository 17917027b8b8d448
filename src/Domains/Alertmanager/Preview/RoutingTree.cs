using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Routes the alerts of one preview. Alerts that agree on the labels that the routes read share a result.</summary>
internal sealed class RoutingTree(RouteNode root) : IAlertRoutes
{
    private readonly Dictionary<string, AlertRoute> _routesByLabels = [];

    public string Digest { get; } =
        ContentDigest.Compute([.. root.SelfAndDescendants.SelectMany(ListSettings), .. root.Inhibitions.Select(rule => rule.Key)]);

    public IReadOnlyList<string> Labels { get; } =
    [.. root.SelfAndDescendants.SelectMany(route => route.Matchers).Select(matcher => matcher.Label).Distinct()];

    public IReadOnlyList<InhibitionRule> Inhibitions => root.Inhibitions;

    public static RoutingTree? Create(RouteNode? root) => root is null ? null : new(root);

    public AlertRoute Route(AlertLabels labels)
    {
        var key = labels.ToKey(Labels);
        return _routesByLabels.GetValueOrDefault(key) ?? (_routesByLabels[key] = new RouteWalk(labels).ResolveRoute(root));
    }

    private static IEnumerable<string> ListSettings(RouteNode route) =>
        [
            route.Receiver.Name,
            $"{route.Receiver.Integrations} {route.Receiver.Mutings} {route.Continues} {route.Routes.Length}",
            .. route.Matchers.Select(matcher => matcher.Text),
        ];
}
