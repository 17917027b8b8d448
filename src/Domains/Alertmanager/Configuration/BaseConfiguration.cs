using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>What AlertmanagerConfigs are merged into: a Secret in Alertmanager's own words, or an AlertmanagerConfig that is set above all
/// others.</summary>
/// <param name="Text">As it is written, to be passed on unchanged where nothing is merged into it.</param>
/// <param name="Files">Beside it: templates and certificates.</param>
/// <param name="Missing">What it would be made from if that were there, so that it tells nobody; null where nothing is missing.</param>
internal sealed record BaseConfiguration(ConfigMapping Root, string Text, IReadOnlyDictionary<string, string> Files, string? Missing = null)
{
    private const string NobodyName = "null";

    /// <summary>Whether the Secret exists although the base is <see cref="Missing"/>, as where its key is misspelt.</summary>
    public bool HasSecret { get; init; }

    /// <summary>Alerts are taken and nobody is told, as upstream has it where nothing says where to send them.</summary>
    private const string Nobody = $"""
        route:
          receiver: "{NobodyName}"
        receivers:
        - name: "{NobodyName}"

        """;

    /// <summary>What the release does not know and was left out.</summary>
    public IReadOnlyList<string> Notes { get; private init; } = [];

    /// <summary>
    /// Whether a configuration that was made before has this base, whatever was merged into it. Many bases begin with a receiver of that
    /// name and have the real ones in their routes.
    /// </summary>
    public static bool IsOfNobody(ConfigurationFiles files) =>
        ConfigParser.Parse(files.Text) is ConfigMapping root
        && root["global"] is null
        && root["route"] is ConfigMapping route
        && route["receiver"] is ConfigScalar { Text: NobodyName }
        && Names(route["routes"], "receiver").All(IsMerged)
        && Names(root["receivers"], "name").Where(name => name != NobodyName).All(IsMerged);

    /// <summary>Returns the configuration with AlertmanagerConfigs merged into it.</summary>
    public string TextWith(AlertmanagerDocument document, IReadOnlyCollection<ConfigRendering> merged) =>
        merged.Count == 0 ? Text : ConfigWriter.Write(MergedConfiguration.Create(document).Merge(Root, merged));

    private static IEnumerable<string> Names(ConfigNode? list, string key) =>
        (list as ConfigSequence ?? []).OfType<ConfigMapping>().Select(item => (item[key] as ConfigScalar)?.Text ?? "");

    /// <summary>Names of AlertmanagerConfigs begin with <c>NAMESPACE/NAME/</c>.</summary>
    private static bool IsMerged(string name) => name.Count(letter => letter == '/') >= 2;

    /// <summary>Reads the base from a Secret's entries, which are null if the Secret is missing.</summary>
    /// <param name="secret">As <c>NAMESPACE/NAME</c>.</param>
    /// <param name="isNamed">The document names it, so that it is not to do without.</param>
    /// <exception cref="InvalidDataException">There is no configuration in it that can be read; the message says why.</exception>
    public static BaseConfiguration OfSecret(IReadOnlyDictionary<string, string>? entries, string secret, bool isNamed)
    {
        var text = entries?.GetValueOrDefault(ConfigurationFiles.ConfigurationKey);
        if (string.IsNullOrWhiteSpace(text))
        {
            var missing = entries is null ? $"Secret {secret} is missing" : $"Secret {secret} has no {ConfigurationFiles.ConfigurationKey}";
            if (isNamed)
            {
                throw new InvalidDataException($"spec.configSecret: {missing}");
            }

            return OfText(Nobody, ImmutableDictionary<string, string>.Empty) with
            {
                Missing = missing,
                HasSecret = entries is not null,
            };
        }

        try
        {
            return OfText(text, entries!.Where(entry => entry.Key != ConfigurationFiles.ConfigurationKey).ToImmutableDictionary());
        }
        catch (InvalidDataException unreadable)
        {
            throw new InvalidDataException($"{ConfigurationFiles.ConfigurationKey} in Secret {secret} {unreadable.Message}");
        }
    }

    /// <summary>Builds the base from <c>spec.alertmanagerConfiguration</c>.</summary>
    /// <exception cref="InvalidDataException">Nobody would be notified; the message says why.</exception>
    public static BaseConfiguration OfConfig(ConfigRendering config, SpecNode given, AlertmanagerVersion version, ReferencedEntries entries)
    {
        if (config.Fault is { } fault)
        {
            throw new InvalidDataException($"spec.alertmanagerConfiguration: {fault}");
        }

        var root = new ConfigMapping();
        var global = new PartRendering(entries, version);
        if (given["global"].Exists)
        {
            root.Add("global", GlobalSection.Render(given["global"], global));
        }

        root.Add("route", config.Route ?? new ConfigMapping());
        root.Add("receivers", new ConfigSequence(config.Receivers));
        Add("mute_time_intervals", config.Intervals);
        Add("inhibit_rules", config.Inhibitions);
        Add("templates", given["templates"].Items.Select(template => (ConfigNode)entries.FileOf(template)));
        return new(root, ConfigWriter.Write(root), config.Files.Concat(entries.Files).DistinctBy(file => file.Key).ToImmutableDictionary())
        {
            Notes = [.. config.Notes, .. global.Notes],
        };

        void Add(string key, IEnumerable<ConfigNode> items)
        {
            var sequence = new ConfigSequence(items);
            if (sequence.Count > 0)
            {
                root.Add(key, sequence);
            }
        }
    }

    private static BaseConfiguration OfText(string text, IReadOnlyDictionary<string, string> files) =>
        ConfigParser.Parse(text) is ConfigMapping root ? new(root, text, files) : throw new InvalidDataException("is no mapping");
}
