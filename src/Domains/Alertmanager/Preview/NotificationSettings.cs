using System.Text.Json;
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

    public List<RouteSettings> Routes => field ??= configuration["route"] is ConfigMapping root ? [.. ListRoutes(root, null)] : [];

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
        var target = new ConfigMapping
        {
            { "match", inhibition["target_match"] ?? "" },
            { "matchers", inhibition["target_matchers"] ?? "" },
        };
        var labels = RouteMatcher
            .ReadAll(target)
            .Where(matcher => FindEqualValue(matcher) is not null)
            .ToLookup(matcher => matcher.Label, FindEqualValue);
        return RouteNode.ReadRoot(configuration) is { } root ? ListReachable(root, labels) : [];
    }

    private static List<string> ListReachable(RouteNode route, ILookup<string, string?> labels)
    {
        var receivers = new List<string>();
        foreach (var child in route.Routes.Where(child => !child.Matchers.Any(Contradicts)))
        {
            receivers.AddRange(ListReachable(child, labels));
            if (!child.Continues && child.Matchers.All(Holds))
            {
                return receivers;
            }
        }

        return [.. receivers, route.Receiver.Name];

        bool Holds(RouteMatcher matcher) => labels[matcher.Label].Contains(FindEqualValue(matcher));

        bool Contradicts(RouteMatcher matcher) => FindEqualValue(matcher) is not null && labels.Contains(matcher.Label) && !Holds(matcher);
    }

    private static string? FindEqualValue(RouteMatcher matcher) =>
        matcher.Text.Split('=', 2) is [var name, var value] && !name.Contains('!') && !value.StartsWith('~') ? value.Trim(' ', '"') : null;

    /// <summary>A route inherits its receiver and its grouping, but not its time intervals.</summary>
    private IEnumerable<RouteSettings> ListRoutes(ConfigMapping route, RouteSettings? parent)
    {
        var grouping = GroupingFields.Where(name => route[name] is not null).ToDictionary(name => name, name => Normalize(route[name]));
        var muting = MutingFields
            .Where(name => route[name] is ConfigSequence { Count: > 0 })
            .ToDictionary(name => name, name => ResolveIntervals((ConfigSequence)route[name]!));
        var settings = new RouteSettings(
            $"{parent?.Id}/{string.Join(',', RouteMatcher.ReadAll(route))}",
            (route["receiver"] as ConfigScalar)?.Text ?? parent?.Receiver ?? "",
            (parent?.Values ?? []).RemoveRange(MutingFields).SetItems(grouping).SetItems(muting),
            parent
        );
        return ListItems(route, "routes").SelectMany(child => ListRoutes(child, settings)).Prepend(settings);
    }

    private string ResolveIntervals(ConfigSequence names)
    {
        var definitions = ListItems(configuration, "time_intervals")
            .Concat(ListItems(configuration, "mute_time_intervals"))
            .ToLookup(GetName, Normalize);
        return string.Join(',', names.OfType<ConfigScalar>().SelectMany(name => definitions[name.Text].Prepend(name.Text)));
    }

    private static string NormalizeEntry(KeyValuePair<string, ConfigNode> entry) => $"{entry.Key}:{Normalize(entry.Value)}";

    private static string GetName(ConfigMapping item) => (item["name"] as ConfigScalar)?.Text ?? "";

    private static IEnumerable<ConfigMapping> ListItems(ConfigMapping parent, string key) =>
        (parent[key] as ConfigSequence ?? []).OfType<ConfigMapping>();
}
