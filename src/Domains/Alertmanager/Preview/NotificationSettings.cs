using System.Text.Json;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Specs.Configuration;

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

    /// <summary>Returns a text that does not depend on quotes, comments or the order of keys.</summary>
    public static string Normalize(ConfigNode? node) =>
        node switch
        {
            ConfigMapping mapping => $"{{{string.Join(',', mapping.Select(NormalizeEntry).Order(StringComparer.Ordinal))}}}",
            ConfigSequence sequence => $"[{string.Join(',', sequence.Select(Normalize))}]",
            ConfigScalar scalar => $"\"{JsonEncodedText.Encode(scalar.Text)}\"",
            _ => "",
        };

    /// <summary>Lists the receivers that the rule's targets can reach. Only equality matchers exclude a route.</summary>
    public IEnumerable<string> ListInhibitedReceivers(ConfigMapping inhibition)
    {
        var targetAsRoute = new ConfigMapping
        {
            { "match", inhibition["target_match"] ?? "" },
            { "matchers", inhibition["target_matchers"] ?? "" },
        };
        var requiredValuesByLabel = RouteMatcher
            .ReadAll(targetAsRoute)
            .Where(matcher => FindRequiredValue(matcher) is not null)
            .ToLookup(matcher => matcher.Label, FindRequiredValue);
        return RouteNode.ReadRoot(configuration) is { } root ? ListReachableReceivers(root, requiredValuesByLabel) : [];
    }

    private static List<string> ListReachableReceivers(RouteNode route, ILookup<string, string?> valuesByLabel)
    {
        var receivers = new List<string>();
        foreach (var child in route.Routes)
        {
            var isExcluded = child.Matchers.Any(matcher => IsContradictedBy(matcher, valuesByLabel));
            if (isExcluded)
            {
                continue;
            }

            receivers.AddRange(ListReachableReceivers(child, valuesByLabel));
            var stopsRouting = !child.Continues && child.Matchers.All(matcher => IsSatisfiedBy(matcher, valuesByLabel));
            if (stopsRouting)
            {
                return receivers;
            }
        }

        return [.. receivers, route.Receiver.Name];
    }

    private static bool IsSatisfiedBy(RouteMatcher matcher, ILookup<string, string?> valuesByLabel) =>
        valuesByLabel[matcher.Label].Contains(FindRequiredValue(matcher));

    private static bool IsContradictedBy(RouteMatcher matcher, ILookup<string, string?> valuesByLabel) =>
        FindRequiredValue(matcher) is not null && valuesByLabel.Contains(matcher.Label) && !IsSatisfiedBy(matcher, valuesByLabel);

    private static string? FindRequiredValue(RouteMatcher matcher)
    {
        if (matcher.Text.Split('=', count: 2) is not [var label, var value])
        {
            return null;
        }

        var isNegated = label.Contains('!');
        var isRegex = value.StartsWith('~');
        return isNegated || isRegex ? null : value.Trim(' ', '"');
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

    private static string NormalizeEntry(KeyValuePair<string, ConfigNode> entry) => $"{entry.Key}:{Normalize(entry.Value)}";

    private static string GetName(ConfigMapping item) => (item["name"] as ConfigScalar)?.Text ?? "";

    private static IEnumerable<ConfigMapping> ListItems(ConfigMapping parent, string key) =>
        (parent[key] as ConfigSequence ?? []).OfType<ConfigMapping>();
}
