using System.Text.Json;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>Reduces the receivers and time intervals of a configuration to digests, which do not depend on their names.</summary>
internal sealed partial class RouteTargets(ConfigMapping configuration)
{
    /// <summary>Alertmanager's API replaces URLs and keys with this text, so only their receiver's name tells them apart.</summary>
    private static readonly string HiddenValue = Normalize("<secret>");

    private readonly ILookup<string, ConfigMapping> _receiversByName = ListItems(configuration, "receivers").ToLookup(GetName);

    private readonly ILookup<string, ConfigMapping> _intervalsByName = ListItems(configuration, "time_intervals")
        .Concat(ListItems(configuration, "mute_time_intervals"))
        .ToLookup(GetName);

    public static IEnumerable<ConfigMapping> ListItems(ConfigMapping parent, string key) =>
        (parent[key] as ConfigSequence ?? []).OfType<ConfigMapping>();

    public static IEnumerable<string> ListTexts(ConfigMapping parent, string key) =>
        (parent[key] as ConfigSequence ?? []).OfType<ConfigScalar>().Select(item => item.Text);

    /// <summary>Returns a text that does not depend on quotes, comments or the order of keys.</summary>
    public static string Normalize(ConfigNode? node) =>
        node switch
        {
            ConfigMapping mapping => $"{{{string.Join(',', mapping.Select(NormalizeEntry).Order(StringComparer.Ordinal))}}}",
            ConfigSequence sequence => $"[{string.Join(',', sequence.Select(Normalize))}]",
            ConfigScalar scalar => $"\"{JsonEncodedText.Encode(scalar.Text)}\"",
            _ => "",
        };

    /// <summary>A route does not inherit its parent's time intervals.</summary>
    public AlertReceiver ReadReceiver(string name, ConfigMapping route)
    {
        var integrations =
            from receiver in _receiversByName[name]
            from field in receiver
            let type = field.Key.Replace("_configs", "", StringComparison.Ordinal)
            from integration in ListItems(receiver, field.Key)
            let templates = integration
                .Where(setting => ContentFieldRegex().IsMatch(setting.Key))
                .SelectMany(setting => ListTemplates(setting.Value))
                .ToList()
            where !templates.Exists(template => GoTemplateSyntax.FindError(template) is not null)
            let settings = ListDestinationSettings(type, integration, templates).Order(StringComparer.Ordinal).ToList()
            let owner = settings.Exists(setting => setting.Contains(HiddenValue, StringComparison.Ordinal)) ? name : ""
            select $"{type}:{ContentDigest.Compute(settings.Append(owner))}";
        var mutings = ListTexts(route, "mute_time_intervals").Select(interval => ComputeIntervalDigest([interval]));
        string[] activeIntervals = [.. ListTexts(route, "active_time_intervals")];
        string[] restrictions = activeIntervals.Length == 0 ? [] : [$"active:{ComputeIntervalDigest(activeIntervals)}"];
        return new(name, string.Join(' ', integrations), string.Join(' ', mutings.Concat(restrictions)));
    }

    /// <summary>The section <c>global</c> has defaults for each type of integration, such as <c>slack_api_url</c>.</summary>
    private IEnumerable<string> ListDestinationSettings(string type, ConfigMapping integration, List<string> templates)
    {
        var prefix = type == "email" ? "smtp" : type;
        var defaults = (configuration["global"] as ConfigMapping ?? []).Where(field =>
            field.Key == "http_config" || field.Key.StartsWith(prefix, StringComparison.Ordinal)
        );
        var actions = templates.SelectMany(template => FallibleActionRegex().Matches(template)).Select(action => action.Value);
        return integration
            .Where(field => !ContentFieldRegex().IsMatch(field.Key))
            .Concat(defaults)
            .Select(NormalizeEntry)
            .Concat(actions.Distinct());
    }

    /// <summary>Alertmanager loads a template with an error or an unknown name, but then fails each notification.</summary>
    private static IEnumerable<string> ListTemplates(ConfigNode node) =>
        node switch
        {
            ConfigMapping mapping => mapping.SelectMany(field => ListTemplates(field.Value)),
            ConfigSequence items => items.SelectMany(ListTemplates),
            _ => [((ConfigScalar)node).Text],
        };

    private string ComputeIntervalDigest(string[] names) =>
        ContentDigest.Compute(names.SelectMany(name => _intervalsByName[name]).Select(interval => Normalize(interval["time_intervals"])));

    private static string NormalizeEntry(KeyValuePair<string, ConfigNode> entry) => $"{entry.Key}:{Normalize(entry.Value)}";

    public static string GetName(ConfigMapping item) => (item["name"] as ConfigScalar)?.Text ?? "";

    /// <summary>Matches each action of a template, except those that only print a value that every notification has.</summary>
    [GeneratedRegex(@"\{\{(?!-?\s*\.(?:Status|Receiver|ExternalURL|(?:Common|Group)Labels\.\w+|CommonAnnotations\.\w+)\s*-?\}\})[^}]*")]
    private static partial Regex FallibleActionRegex();

    /// <summary>Matches the fields that shape a notification, but do not decide whether it arrives, or where.</summary>
    [GeneratedRegex(
        @"\A(?:send_resolved|max_alerts|timeout|title\w*|(?:pre)?text|message|description|summary|subject|html|headers|details|fields"
            + @"|short_fields|footer|fallback|color|icon_\w+|(?:image|thumb|client)_url|link_names|links|images|actions|username|client"
            + @"|source|severity|priority|class|component|group|tags|note|entity|mrkdwn_in|parse_mode)\z"
    )]
    private static partial Regex ContentFieldRegex();
}
