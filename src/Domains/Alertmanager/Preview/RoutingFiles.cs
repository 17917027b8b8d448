using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>A routing configuration in Alertmanager's own format.</summary>
/// <param name="Id">Identifies the configuration in both versions of the checkout.</param>
internal sealed record RoutingSource(string Id, SourceLocation Location, ConfigMapping Settings)
{
    /// <summary>The text for amtool.</summary>
    public required string Text { get; init; }

    /// <summary>True for values that a chart or a role completes.</summary>
    public bool IsPartial { get; init; }

    /// <summary>True for a whole configuration, as opposed to an AlertmanagerConfig or values.</summary>
    public bool IsBase { get; init; }
}

/// <summary>Finds the routing configurations of a checkout: plain files, Secrets, ConfigMaps, values and AlertmanagerConfigs.</summary>
internal static partial class RoutingFiles
{
    /// <param name="errors">Receives the syntax errors.</param>
    public static Dictionary<string, RoutingSource> ReadAll(CheckoutVersion version, List<Finding> errors)
    {
        var inFiles =
            from file in AlertingText.ListYamlFiles(version)
            where AlertingText.HasRoutes(file.Text) || ConfigurationKeyRegex().IsMatch(file.Text)
            from entry in ReadFile(file, errors).Index()
            select entry.Item with
            {
                Id = $"{file.Path} {entry.Index}",
            };
        var manifests = version.Manifests.Resources.OfType<AlertmanagerConfigManifest>().Select(ReadManifest);
        return inFiles.Concat(manifests).ToDictionary(source => source.Id);
    }

    public static ConfigRendering Render(AlertmanagerConfigManifest config) =>
        ConfigRendering.Render(
            config,
            AlertmanagerVersion.Default,
            ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>.Empty,
            new()
        );

    private static IEnumerable<RoutingSource> ReadFile(CheckoutFile file, List<Finding> errors)
    {
        if (IsConfiguration(file) && !AlertingText.HoldsVariables(file.Path))
        {
            return ReadConfiguration(file, errors);
        }

        var roots = file.Roots.Where(root => root.FindText("kind") is null or "Secret" or "ConfigMap" or "HelmRelease" or "Application");
        return file.SyntaxErrors.Any() ? [] : roots.SelectMany(CheckoutFile.ListNodes).SelectMany(ReadNested);

        IEnumerable<RoutingSource> ReadNested(YamlNode node) =>
            node switch
            {
                YamlScalar scalar when file.FindEmbedded(scalar) is { } embedded && IsConfiguration(embedded) => ReadConfiguration(
                    embedded,
                    errors
                ),
                YamlMapping values when HasRoute(values) => [ReadValues(values)],
                _ => [],
            };
    }

    private static RoutingSource ReadValues(YamlMapping values)
    {
        var settings = (ConfigMapping)ConfigParser.Convert(values);
        return new("", values.Location, settings) { Text = ConfigWriter.Write(settings), IsPartial = true };
    }

    private static bool IsConfiguration(CheckoutFile file) =>
        AlertingText.HasRoutes(file.Text) && (RootKeyRegex().IsMatch(file.Text) || file.Roots.Any(HasRoute));

    private static bool HasRoute(YamlNode node) =>
        (node.FindField("route").FindField("receiver") ?? node.FindField("route").FindField("routes")) is not null;

    private static List<RoutingSource> ReadConfiguration(CheckoutFile file, List<Finding> errors)
    {
        if (AlertingText.IsTemplate(file.Text) || GeneratedValueRegex().IsMatch(file.Text))
        {
            return [];
        }

        errors.AddRange(file.SyntaxErrors);
        if (file.SyntaxErrors.Any() || file.Roots.FirstOrDefault() is not YamlMapping root)
        {
            return [];
        }

        var templates = new FindingList();
        TemplateValidator.CheckReceivers(templates, root["receivers"], "receivers");
        errors.AddRange(templates.ListFindings(null, limit: 20).Select(finding => finding with { Severity = FindingSeverity.Error }));
        file.ComparedNodes.Add(root);
        return
        [
            new("", new(file.Path, file.LineOffset + 1, 1), (ConfigMapping)ConfigParser.Convert(root)) { Text = file.Text, IsBase = true },
        ];
    }

    /// <summary>The integrations need Secrets, so amtool gets only the receivers' names, and the comparison uses their specs.</summary>
    private static RoutingSource ReadManifest(AlertmanagerConfigManifest config)
    {
        const string Parent = "parent";
        var rendering = Render(config);
        var specs = config
            .Spec["receivers"]
            .Items.DistinctBy(spec => spec["name"].Text)
            .ToDictionary(spec => $"{config.Name}/{spec["name"].Text}");
        var settings = new ConfigMapping
        {
            { "route", rendering.Route ?? [] },
            { "inhibit_rules", new ConfigSequence(rendering.Inhibitions) },
            { "time_intervals", new ConfigSequence(rendering.Intervals) },
            {
                "receivers",
                new ConfigSequence(specs.Select(spec => CreateReceiver(spec.Key).With("spec", ConfigParser.Parse($"{spec.Value}")!)))
            },
        };
        var parentRoute = new ConfigMapping
        {
            { "receiver", Parent },
            {
                "routes",
                new ConfigSequence { settings["route"]! }
            },
        };
        var checkable = settings
            .With("route", parentRoute)
            .With("receivers", new ConfigSequence(specs.Keys.Append(Parent).Select(CreateReceiver)));
        return new(config.Name, config.Location, settings) { Text = ConfigWriter.Write(checkable) };

        static ConfigMapping CreateReceiver(string name) => new() { { "name", name } };
    }

    [GeneratedRegex(@"alertmanager\.ya?ml")]
    private static partial Regex ConfigurationKeyRegex();

    [GeneratedRegex("^(?:route|receivers):", RegexOptions.Multiline)]
    private static partial Regex RootKeyRegex();

    /// <summary>Matches an encrypted value, an unquoted Jinja variable, and a variable that selects a receiver or an interval.</summary>
    [GeneratedRegex("""ENC\[|: \{\{ *[a-z]+_|\b(?:receiver|group_\w+|repeat_interval): *["']?(?:\{\{|\$)""")]
    private static partial Regex GeneratedValueRegex();
}
