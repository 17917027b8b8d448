using System.Collections.Frozen;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Converts receivers and their settings from the CRD format to Alertmanager's native format. Most fields are only renamed, for example
/// from <c>sendResolved</c> to <c>send_resolved</c>. Secret references are replaced with their values. The tables in this class list the
/// exceptions.
/// </summary>
internal sealed partial class ReceiverRendering(ReferencedEntries entries, AlertmanagerVersion version)
{
    /// <summary>
    /// Maps CRD fields to their names in Alertmanager's native format. The key is <c>Type.field</c>, or only the field name if the mapping
    /// applies to every type.
    /// </summary>
    private static readonly FrozenDictionary<string, string> NativeNamesByField = new Dictionary<string, string>(StringComparer.Ordinal)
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

    /// <summary>Maps a field to an equivalent field. If a manifest sets both fields, the equivalent field takes precedence.</summary>
    private static readonly FrozenDictionary<string, string> OverridingFieldsByField = new Dictionary<string, string>(
        StringComparer.Ordinal
    )
    {
        ["proxyUrl"] = "proxyURL",
        ["url"] = "urlSecret",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private readonly List<string> _notes = [];

    /// <summary>Warnings about fields that were omitted because the Alertmanager version does not support them.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <param name="type">The name of the CRD type, as listed in <c>fields.txt</c>.</param>
    public ConfigMapping Render(SpecNode spec, string type)
    {
        var rendered = new ConfigMapping();
        foreach (var field in AlertmanagerFieldTable.Table.GetFields(type))
        {
            var value = spec[field.Name];
            if (!value.Exists || value.Text is "" || IsOverriddenByOtherField(spec, field.Name))
            {
                continue;
            }

            if (AcceptFieldOrWarn(type, field.Name) && RenderValue(value, field.Type, type, field.Name) is { } node)
            {
                rendered.Add(GetNativeName(type, field.Name), node);
            }
        }

        return rendered;
    }

    /// <summary>
    /// Returns Alertmanager's name for a field. Names that are not in the table are converted to snake case, so <c>apiURL</c> becomes
    /// <c>api_url</c>.
    /// </summary>
    public static string GetNativeName(string type, string field)
    {
        if (NativeNamesByField.TryGetValue($"{type}.{field}", out var nativeName) || NativeNamesByField.TryGetValue(field, out nativeName))
        {
            return nativeName;
        }

#pragma warning disable CA1308 // Alertmanager expects lowercase field names.
        return WordStartRegex().Replace(field, "_").ToLowerInvariant();
#pragma warning restore CA1308
    }

    /// <summary>Returns true if the Alertmanager version supports a field. Otherwise, records a warning and returns false.</summary>
    public bool AcceptFieldOrWarn(string type, string field)
    {
        var minVersion = VersionGates.FindMinVersion(type, field);
        if (minVersion is null || version >= minVersion.Value)
        {
            return true;
        }

        _notes.Add($"{field} is ignored, because it requires Alertmanager {minVersion} or later (current version: {version})");
        return false;
    }

    private ConfigNode? RenderValue(SpecNode value, FieldType type, string ownerTypeName, string field) =>
        type switch
        {
            FieldType.Structure { Name: "KeySelector" } => RenderSecretReference(value, ownerTypeName, field),
            FieldType.Structure { Name: "SecretOrConfigMap" } when value.IsBlank => null,
            FieldType.Structure { Name: "SecretOrConfigMap" } when ownerTypeName == "TlsConfig" => entries.AddFile(value),
            FieldType.Structure { Name: "SecretOrConfigMap" } => entries.ResolveSecretOrConfigMap(value),
            FieldType.Structure { Name: "Threading" } => RenderThreading(value),
            FieldType.Structure structure => Render(value, structure.Name),
            FieldType.ListType { Item: FieldType.Structure { Name: "KeyValue" } } => RenderKeyValueList(value),
            FieldType.ListType list => RenderList(value, list.Item, ownerTypeName, field),
            FieldType.MapType map => RenderMap(value, map.Value, ownerTypeName, field),
            _ => RenderScalar(value),
        };

    private string RenderSecretReference(SpecNode selector, string ownerTypeName, string field)
    {
        if (ownerTypeName == "TlsConfig")
        {
            return entries.AddSecretFile(selector);
        }

        // Secrets created from files often end with a newline, and Alertmanager rejects a URL that contains a newline.
        var secretValue = entries.ResolveSecret(selector);
        return IsUrl(ownerTypeName, field) ? secretValue.Trim() : secretValue;
    }

    private static ConfigMapping RenderThreading(SpecNode threading) =>
        new()
        {
            { "enabled", true },
#pragma warning disable CA1308 // Alertmanager expects lowercase values.
            { "thread_by_date", (threading["threadByDate"].Text ?? "").ToLowerInvariant() },
#pragma warning restore CA1308
        };

    private static ConfigMapping RenderKeyValueList(SpecNode list)
    {
        var keyValues = list.Items.Select(keyValue => KeyValuePair.Create(keyValue["key"].Text ?? "", keyValue["value"].Text ?? ""));
        return ConfigMapping.FromTexts(keyValues.DistinctBy(keyValue => keyValue.Key));
    }

    private ConfigSequence RenderList(SpecNode list, FieldType itemType, string ownerTypeName, string field) =>
        new(list.Items.Select(item => RenderValue(item, itemType, ownerTypeName, field)).OfType<ConfigNode>());

    private static ConfigNode? RenderScalar(SpecNode scalar) =>
        scalar switch
        {
            { Boolean: { } flag } => (ConfigNode)flag,
            { WholeNumber: { } number } => (ConfigNode)number,
            { ScalarText: { } text } => (ConfigNode)text,
            _ => null,
        };

    private static bool IsOverriddenByOtherField(SpecNode spec, string field) =>
        OverridingFieldsByField.TryGetValue(field, out var overridingField) && !spec[overridingField].IsBlank;

    private static bool IsUrl(string type, string field) => GetNativeName(type, field).EndsWith("url", StringComparison.Ordinal);

    private ConfigMapping RenderMap(SpecNode value, FieldType type, string ownerTypeName, string field)
    {
        var map = new ConfigMapping();
        foreach (var (key, item) in value.SortedFields)
        {
            if (RenderValue(item, type, ownerTypeName, field) is { } node)
            {
                map.Add(key, node);
            }
        }

        return map;
    }

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])", RegexOptions.CultureInvariant)]
    private static partial Regex WordStartRegex();
}
