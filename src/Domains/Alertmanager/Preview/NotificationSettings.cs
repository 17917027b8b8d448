using static GitOpsOperator.Domains.Alertmanager.Configuration.RouteTargets;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <param name="Id">The matchers of the route and its parents.</param>
/// <param name="Values">The effective value of each muting and grouping field that is set.</param>
internal sealed record RouteSettings(string Id, string Receiver, ImmutableDictionary<string, string> Values, RouteSettings? Parent);

/// <summary>The settings of a configuration that decide when a receiver is notified, as comparable texts.</summary>
internal sealed class NotificationSettings(ConfigMapping configuration)
{
    public static readonly string[] GroupingFields = ["group_by", "group_wait", "group_interval", "repeat_interval"];
    public static readonly string[] MutingFields = ["mute_time_intervals", "active_time_intervals"];

    public ConfigMapping Configuration => configuration;

    public List<RouteSettings> Routes => field ??= configuration["route"] is ConfigMapping root ? [.. ListSubtreeSettings(root, null)] : [];

    public IEnumerable<ConfigMapping> Inhibitions => ListItems(configuration, "inhibit_rules");

    public ILookup<string, string> Receivers => field ??= ListItems(configuration, "receivers").ToLookup(GetName, Normalize);

    /// <summary>Lists the receivers that the rule's targets can reach. Only equality matchers exclude a route.</summary>
    public IEnumerable<string> ListInhibitedReceivers(ConfigMapping inhibition)
    {
        var targetLabels = RouteMatcher
            .ReadAll(inhibition, "target_")
            .Where(matcher => matcher.Condition is { Operation: "=", Value: not null })
            .Aggregate(AlertLabels.Any, (labels, matcher) => labels.With(matcher.Label, matcher.Condition.Value!));
        var route = RoutingTree.Create(RouteNode.ReadRoot(configuration))?.Route(targetLabels);
        return route?.PossibleReceivers.Select(receiver => receiver.Name) ?? [];
    }

    /// <summary>A route inherits its receiver and its grouping, but not its time intervals.</summary>
    private IEnumerable<RouteSettings> ListSubtreeSettings(ConfigMapping route, RouteSettings? parent)
    {
        var groupingValuesByField = GroupingFields
            .Where(name => route[name] is not null)
            .ToDictionary(name => name, name => Normalize(route[name]));
        var mutingValuesByField = MutingFields
            .Where(name => route[name] is ConfigSequence { Count: > 0 })
            .ToDictionary(name => name, name => JoinIntervalDefinitions((ConfigSequence)route[name]!));
        var inheritedGroupingValues = (parent?.Values ?? []).RemoveRange(MutingFields);
        var routeId = $"{parent?.Id}/{string.Join(',', RouteMatcher.ReadAll(route))}";
        var receiverName = (route["receiver"] as ConfigScalar)?.Text ?? parent?.Receiver ?? "";
        var effectiveValues = inheritedGroupingValues.SetItems(groupingValuesByField).SetItems(mutingValuesByField);
        var settings = new RouteSettings(routeId, receiverName, effectiveValues, parent);
        return ListItems(route, "routes").SelectMany(child => ListSubtreeSettings(child, settings)).Prepend(settings);
    }

    private string JoinIntervalDefinitions(ConfigSequence names)
    {
        var definitionsByName = ListItems(configuration, "time_intervals")
            .Concat(ListItems(configuration, "mute_time_intervals"))
            .ToLookup(GetName, Normalize);
        return string.Join(',', names.OfType<ConfigScalar>().SelectMany(name => definitionsByName[name.Text].Prepend(name.Text)));
    }
}
