namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// The base configuration into which AlertmanagerConfigs are merged. It comes from a Secret in Alertmanager's native format, or from the
/// AlertmanagerConfig that <c>spec.alertmanagerConfiguration</c> references.
/// </summary>
/// <param name="Text">The original text, which is used unchanged if no AlertmanagerConfig is merged.</param>
/// <param name="MissingMessage">
/// A message that reports a missing Secret or configuration key, or null if both exist. If either is missing, the operator uses a default
/// base configuration that sends no notifications.
/// </param>
internal sealed record BaseConfiguration(
    ConfigMapping Root,
    string Text,
    IReadOnlyDictionary<string, string> Files,
    string? MissingMessage = null
)
{
    private const string NullReceiverName = "null";

    /// <summary>
    /// True if the base configuration is <see cref="MissingMessage"/> although its Secret exists. For example, the key in the Secret may be
    /// misspelled.
    /// </summary>
    public bool HasSecret { get; init; }

    /// <summary>
    /// The default base configuration, which accepts alerts but sends no notifications. prometheus-operator uses the same default.
    /// </summary>
    private const string DefaultConfiguration = $"""
        route:
          receiver: "{NullReceiverName}"
        receivers:
        - name: "{NullReceiverName}"

        """;

    /// <summary>Warnings about settings that were omitted because the Alertmanager version does not support them.</summary>
    public IReadOnlyList<string> Notes { get; private init; } = [];

    /// <summary>Warnings about variables that were not expanded and about mounted templates that cannot be read.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public ImmutableArray<MountedTemplate> Templates { get; init; } = [];

    /// <summary>
    /// Returns true if a configuration was built on the default base configuration, which sends no notifications. Checking the top-level
    /// receiver is not enough. Many real configurations have a <c>null</c> top-level receiver and send notifications through child routes.
    /// </summary>
    public static bool UsesDefaultBase(ConfigurationFiles files)
    {
        if (ConfigParser.Parse(files.Text) is not ConfigMapping root)
        {
            return false;
        }

        return root["global"] is null
            && root["route"] is ConfigMapping route
            && route["receiver"] is ConfigScalar { Text: NullReceiverName }
            && HasOnlyMergedReceivers(root, route);
    }

    public string RenderMergedText(AlertmanagerManifest manifest, IReadOnlyCollection<ConfigRendering> merged) =>
        merged.Count == 0 ? Text : ConfigWriter.Write(MergedConfiguration.Create(manifest).Merge(Root, merged));

    private static bool HasOnlyMergedReceivers(ConfigMapping root, ConfigMapping route)
    {
        var routedReceiverNames = ListFieldValues(route["routes"], "receiver");
        var definedReceiverNames = ListFieldValues(root["receivers"], "name").Where(name => name != NullReceiverName);
        return routedReceiverNames.All(IsMergedReceiverName) && definedReceiverNames.All(IsMergedReceiverName);
    }

    private static IEnumerable<string> ListFieldValues(ConfigNode? list, string key) =>
        (list as ConfigSequence ?? []).OfType<ConfigMapping>().Select(mapping => (mapping[key] as ConfigScalar)?.Text ?? "");

    /// <summary>Returns true if a receiver name comes from an AlertmanagerConfig. Such names start with <c>NAMESPACE/NAME/</c>.</summary>
    private static bool IsMergedReceiverName(string name) => name.Count(letter => letter == '/') >= 2;

    /// <summary>Reads the base configuration from the entries of a Secret. The entries are null if the Secret is missing.</summary>
    /// <param name="secretName">The Secret's name, formatted as <c>NAMESPACE/NAME</c>.</param>
    /// <param name="isRequired">True if the manifest references the Secret explicitly. The Secret is then required.</param>
    /// <exception cref="InvalidDataException">The configuration is invalid, or a required configuration is missing.</exception>
    public static BaseConfiguration FromSecret(IReadOnlyDictionary<string, string>? entries, string secretName, bool isRequired)
    {
        if (entries is null)
        {
            return CreateDefaultOrThrow($"Secret {secretName} is missing", hasSecret: false, isRequired);
        }

        var yaml = entries.GetValueOrDefault(ConfigurationFiles.ConfigurationKey);
        if (string.IsNullOrWhiteSpace(yaml))
        {
            var missingMessage = $"key {ConfigurationFiles.ConfigurationKey} in Secret {secretName} is missing or empty";
            return CreateDefaultOrThrow(missingMessage, hasSecret: true, isRequired);
        }

        try
        {
            var otherFiles = entries.Where(file => file.Key != ConfigurationFiles.ConfigurationKey).ToImmutableDictionary();
            return FromText(yaml, otherFiles);
        }
        catch (InvalidDataException exception)
        {
            throw new InvalidDataException($"{ConfigurationFiles.ConfigurationKey} in Secret {secretName} {exception.Message}");
        }
    }

    private static BaseConfiguration CreateDefaultOrThrow(string missingMessage, bool hasSecret, bool isRequired)
    {
        if (isRequired)
        {
            throw new InvalidDataException($"spec.configSecret: {missingMessage}");
        }

        return FromText(DefaultConfiguration, ImmutableDictionary<string, string>.Empty) with
        {
            MissingMessage = missingMessage,
            HasSecret = hasSecret,
        };
    }

    /// <exception cref="InvalidDataException">The top-level receiver has no supported integration.</exception>
    public static BaseConfiguration FromConfig(
        ConfigRendering rendering,
        SpecNode baseSpec,
        AlertmanagerVersion version,
        ReferencedEntries entries
    )
    {
        if (rendering.Error is { } error)
        {
            throw new InvalidDataException($"spec.alertmanagerConfiguration: {error}");
        }

        var root = new ConfigMapping();
        var globalRenderer = new ReceiverRendering(entries, version);
        if (baseSpec["global"].Exists)
        {
            root.Add("global", GlobalSection.Render(baseSpec["global"], globalRenderer));
        }

        root.Add("route", rendering.Route ?? new ConfigMapping());
        root.Add("receivers", new ConfigSequence(rendering.Receivers));
        AddSectionIfNotEmpty(root, "mute_time_intervals", rendering.Intervals);
        AddSectionIfNotEmpty(root, "inhibit_rules", rendering.Inhibitions);
        var templatePaths = baseSpec["templates"].Items.Select(template => (ConfigNode)entries.AddFile(template));
        AddSectionIfNotEmpty(root, "templates", templatePaths);

        var yaml = ConfigWriter.Write(root);
        var contentsByFileName = rendering.Files.Concat(entries.Files).DistinctBy(file => file.Key).ToImmutableDictionary();
        return new(root, yaml, contentsByFileName) { Notes = [.. rendering.Notes, .. globalRenderer.Notes] };
    }

    private static void AddSectionIfNotEmpty(ConfigMapping root, string key, IEnumerable<ConfigNode> items)
    {
        var sequence = new ConfigSequence(items);
        if (sequence.Count > 0)
        {
            root.Add(key, sequence);
        }
    }

    private static BaseConfiguration FromText(string text, IReadOnlyDictionary<string, string> files) =>
        ConfigParser.Parse(text) is ConfigMapping root ? new(root, text, files) : throw new InvalidDataException("is not a YAML mapping");
}
