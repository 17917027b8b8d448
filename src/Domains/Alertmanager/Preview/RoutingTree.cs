using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Routes the alerts of one preview. Alerts that agree on the labels that the routes read share a result.</summary>
internal sealed class RoutingTree(RouteNode root, TemplateRenderer renderer) : IAlertRoutes
{
    private readonly Dictionary<string, AlertRoute> _routesByLabels = [];

    private readonly Dictionary<string, ImmutableArray<Integration>> _integrationsByReceiver = root
        .SelfAndDescendants.DistinctBy(route => route.Receiver.Name)
        .ToDictionary(route => route.Receiver.Name, route => route.Integrations);

    public TemplateRenderer Renderer => renderer;

    public string Digest =>
        field ??= ContentDigest.Compute([
            .. root.SelfAndDescendants.SelectMany(ListSettings),
            .. root.Inhibitions.Select(rule => rule.Key),
            renderer.Digest,
        ]);

    public IEnumerable<string> TemplateDigests =>
        Templates
            .Select(template => template.Text)
            .Where(Integration.IsTemplate)
            .Select(text => ContentDigest.Compute([text]))
            .Append(renderer.Digest);

    public IReadOnlyList<string> Labels { get; } =
    [.. root.SelfAndDescendants.SelectMany(route => route.Matchers).Select(matcher => matcher.Label).Distinct()];

    public IReadOnlyList<InhibitionRule> Inhibitions => root.Inhibitions;

    private HashSet<(string Type, string Field, string Text)> Templates =>
        field ??= [
            .. from integration in _integrationsByReceiver.Values.SelectMany(integrations => integrations)
            from template in integration.Templates
            select (integration.Type, template.Key, template.Value),
        ];

    public static RoutingTree? Create(RouteNode? root, TemplateRenderer? renderer = null) =>
        root is null ? null : new(root, renderer ?? TemplateRenderer.CreateWithoutTool());

    public bool Uses(string type, string field, string template) => Templates.Contains((type, field, template));

    public List<SampleMessage> ListMessages(SentAlert alert) =>
        [
            .. from notification in Route(alert.Labels).Notifications.DistinctBy(item => (item.Receiver, item.Times.GroupBy))
            from integration in _integrationsByReceiver[notification.Receiver.Name]
            select new SampleMessage(alert, notification, integration, renderer),
        ];

    public Task<List<AlertLoss>> CompareMessagesAsync(
        IAlertRoutes routesBefore,
        SentAlert alertBefore,
        SentAlert alertAfter,
        CancellationToken cancellationToken
    ) => new MessageComparison((RoutingTree)routesBefore, this).FindLossesAsync(alertBefore, alertAfter, cancellationToken);

    public AlertRoute Route(AlertLabels labels)
    {
        var key = labels.ToKey(Labels);
        return _routesByLabels.GetValueOrDefault(key) ?? (_routesByLabels[key] = new RouteWalk(labels).ResolveRoute(root));
    }

    private static IEnumerable<string> ListSettings(RouteNode route) =>
        [
            route.Receiver.Name,
            $"{route.Receiver.Integrations} {route.Receiver.Mutings} {route.Continues} {route.Routes.Length} {route.Times}",
            .. route.Integrations.Select(integration => string.Concat(integration.Templates)),
            .. route.Matchers.Select(matcher => matcher.Text),
        ];
}
