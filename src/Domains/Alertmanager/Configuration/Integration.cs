using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>One integration of a receiver, divided into the fields that address a notification and those that make its message.</summary>
internal sealed partial class Integration
{
    /// <summary>Alertmanager's API replaces URLs and keys with this text, so only their receiver's name tells them apart.</summary>
    private const string HiddenValue = "<secret>";

    /// <summary>The service rejects any other value, except for an empty one.</summary>
    private static readonly Dictionary<(string Type, string Field), string[]> AcceptedValues = new()
    {
        [("pagerduty", "severity")] = ["critical", "error", "warning", "info"],
        [("opsgenie", "priority")] = ["P1", "P2", "P3", "P4", "P5"],
    };

    /// <param name="global">The section with defaults for each type of integration, such as <c>slack_api_url</c>.</param>
    public Integration(string receiverName, string type, ConfigMapping settings, ConfigMapping global)
    {
        Type = type;
        var fields = Flatten(settings).ToList();
        var prefix = type == "email" ? "smtp" : type;
        var destination = fields
            .Where(setting => !ContentFieldRegex().IsMatch(setting.Path) && FindAcceptedValues(setting.Path) is null)
            .Concat(
                Flatten(global)
                    .Where(setting =>
                        setting.Path.StartsWith("http_config.", StringComparison.Ordinal)
                        || setting.Path.StartsWith(prefix, StringComparison.Ordinal)
                    )
            )
            .ToList();
        var owner = destination.Exists(setting => setting.Text == HiddenValue) ? receiverName : "";
        var texts = destination.Select(setting => $"{setting.Path}:{setting.Text}").Order(StringComparer.Ordinal);
        Id = $"{type}:{ContentDigest.Compute(texts.Append(owner))}";
        Templates = fields
            .Where(setting => IsTemplate(setting.Text) || IsRequired(setting.Path) || FindAcceptedValues(setting.Path) is not null)
            .Where(setting => !setting.Path.Split('.').Any(TemplateValidator.IsLiteralField))
            .DistinctBy(setting => setting.Path)
            .ToImmutableSortedDictionary(setting => setting.Path, setting => setting.Text, StringComparer.Ordinal);
    }

    public string Type { get; }

    /// <summary>The type and a digest of the destination, as <c>TYPE:DIGEST</c>.</summary>
    public string Id { get; }

    /// <summary>The fields that Alertmanager renders or that a message needs, by paths such as <c>fields.0.value</c>.</summary>
    public ImmutableSortedDictionary<string, string> Templates { get; }

    public static bool IsTemplate(string text) => text.Contains("{{", StringComparison.Ordinal);

    /// <summary>Returns true if a message lacks its text while the field is empty.</summary>
    public static bool IsRequired(string field) => RequiredFieldRegex().IsMatch(field);

    public string[]? FindAcceptedValues(string field) => AcceptedValues.GetValueOrDefault((Type, field));

    private static IEnumerable<(string Path, string Text)> Flatten(ConfigNode node, string path = "") =>
        node switch
        {
            ConfigMapping mapping => mapping.SelectMany(setting => Flatten(setting.Value, $"{path}.{setting.Key}")),
            ConfigSequence items => items.SelectMany((item, index) => Flatten(item, $"{path}.{index}")),
            _ => [(path[1..], ((ConfigScalar)node).Text)],
        };

    [GeneratedRegex(@"\A(?:title|text|message|description|summary|subject|html|content|headers\.[Ss]ubject)\z")]
    private static partial Regex RequiredFieldRegex();

    /// <summary>Matches the fields in which a service accepts any text. It can reject a value of any other field.</summary>
    [GeneratedRegex(
        @"\A(?:send_resolved|max_alerts|title\w*|(?:pre)?text|message|description|summary|subject|html|headers\.[Ss]ubject|details|fields"
            + @"|short_fields|footer|fallback|color|icon_\w+|link_names|username|client|class|component|group|tags|note|entity|mrkdwn_in)"
            + @"(?:\.|\z)"
    )]
    private static partial Regex ContentFieldRegex();
}
