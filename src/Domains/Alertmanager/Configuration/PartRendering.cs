using System.Collections.Frozen;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Says receivers and their settings in Alertmanager's own words. Both have nearly the same fields: what is <c>sendResolved</c> here is
/// <c>send_resolved</c> there, and an entry of a Secret becomes what it holds. Where that is not so it stands in a table.
/// </summary>
internal sealed partial class PartRendering(ReferencedEntries entries, AlertmanagerVersion version)
{
    /// <summary>Alertmanager's names of fields, keyed by <c>Type.field</c>, or by the field alone if every type uses that name.</summary>
    private static readonly FrozenDictionary<string, string> Names = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["DiscordConfig.apiURL"] = "webhook_url",
        ["PagerDutyLinkConfig.alt"] = "text",
        ["TlsConfig.ca"] = "ca_file",
        ["TlsConfig.cert"] = "cert_file",
        ["TlsConfig.keySecret"] = "key_file",
        ["bearerTokenSecret"] = "bearer_token",
        ["pagerDutyImageConfigs"] = "images",
        ["pagerDutyLinkConfigs"] = "links",
        ["urlSecret"] = "url",
        ["useAWSHTTPClient"] = "use_aws_http_client",
        ["useFIPSSTSEndpoint"] = "use_fips_sts_endpoint",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Fields that say the same as another one, which counts where both are there.</summary>
    private static readonly FrozenDictionary<string, string> OverruledBy = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["proxyUrl"] = "proxyURL",
        ["url"] = "urlSecret",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private readonly List<string> _notes = [];

    /// <summary>What this version does not know and was left out.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <param name="type">Of the table of fields.</param>
    public ConfigMapping Render(SpecNode part, string type)
    {
        var rendered = new ConfigMapping();
        foreach (var field in AlertmanagerFieldTable.Table.GetFields(type))
        {
            var value = part[field.Name];
            if (
                value.Exists
                && value.Text is not ""
                && !(OverruledBy.TryGetValue(field.Name, out var stronger) && !part[stronger].IsBlank)
                && IsKnown(type, field.Name)
                && Value(value, field.Type, type, field.Name) is { } node
            )
            {
                rendered.Add(NameOf(type, field.Name), node);
            }
        }

        return rendered;
    }

    /// <summary>As it would be without a table: <c>apiURL</c> is <c>api_url</c>.</summary>
    public static string NameOf(string type, string field) =>
        Names.TryGetValue($"{type}.{field}", out var name) || Names.TryGetValue(field, out name)
            ? name
#pragma warning disable CA1308 // Alertmanager has them in lower case.
            : WordStart().Replace(field, "_").ToLowerInvariant();
#pragma warning restore CA1308

    /// <summary>Whether this version knows a field; a note says so if not.</summary>
    public bool IsKnown(string type, string field)
    {
        if (VersionGates.FirstOf(type, field) is not { } first || version >= first)
        {
            return true;
        }

        _notes.Add($"{field} is left out: Alertmanager {version} does not know it, {first} and newer do");
        return false;
    }

    private ConfigNode? Value(SpecNode value, FieldType type, string owner, string field) =>
        type switch
        {
            FieldType.Structure { Name: "KeySelector" } when owner == "TlsConfig" => entries.SecretFileOf(value),
            // Files that Secrets are made from often end in a line break, and Alertmanager refuses a URL with one.
            FieldType.Structure { Name: "KeySelector" } when IsUrl(owner, field) => entries.Secret(value).Trim(),
            FieldType.Structure { Name: "KeySelector" } => entries.Secret(value),
            FieldType.Structure { Name: "SecretOrConfigMap" } when value.IsBlank => null,
            FieldType.Structure { Name: "SecretOrConfigMap" } when owner == "TlsConfig" => entries.FileOf(value),
            FieldType.Structure { Name: "SecretOrConfigMap" } => entries.SecretOrConfigMap(value),
            FieldType.Structure { Name: "Threading" } => new ConfigMapping
            {
                { "enabled", true },
#pragma warning disable CA1308 // Alertmanager has them in lower case.
                { "thread_by_date", (value["threadByDate"].Text ?? "").ToLowerInvariant() },
#pragma warning restore CA1308
            },
            FieldType.Structure structure => Render(value, structure.Name),
            FieldType.ListOf { Item: FieldType.Structure { Name: "KeyValue" } } => ConfigMapping.OfTexts(
                value
                    .Items.Select(item => KeyValuePair.Create(item["key"].Text ?? "", item["value"].Text ?? ""))
                    .DistinctBy(entry => entry.Key)
            ),
            FieldType.ListOf list => new ConfigSequence(
                value.Items.Select(item => Value(item, list.Item, owner, field)).OfType<ConfigNode>()
            ),
            FieldType.MapOf map => Map(value, map.Value, owner, field),
            _ when value.Boolean is { } flag => flag,
            _ when value.WholeNumber is { } number => number,
            _ => value.ScalarText is { } text ? (ConfigNode)text : null,
        };

    private static bool IsUrl(string type, string field) => NameOf(type, field).EndsWith("url", StringComparison.Ordinal);

    private ConfigMapping Map(SpecNode value, FieldType type, string owner, string field)
    {
        var map = new ConfigMapping();
        foreach (var (key, item) in value.SortedFields)
        {
            if (Value(item, type, owner, field) is { } node)
            {
                map.Add(key, node);
            }
        }

        return map;
    }

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])", RegexOptions.CultureInvariant)]
    private static partial Regex WordStart();
}
