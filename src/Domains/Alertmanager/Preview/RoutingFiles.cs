using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>A routing configuration in Alertmanager's own format.</summary>
/// <param name="Id">Identifies the configuration in both versions of the checkout.</param>
internal sealed record RoutingSource(string Id, SourceLocation Location, ConfigMapping Settings)
{
    /// <summary>The text for amtool.</summary>
    public required string Text { get; init; }

    /// <summary>True for values that a chart or a role completes.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The root of a whole configuration. Null for an AlertmanagerConfig or values.</summary>
    public YamlNode? Root { get; init; }

    public bool IsBase => Root is not null;

    /// <inheritdoc cref="CheckoutFile.Origin"/>
    public RenderedOrigin? Origin { get; init; }
}

/// <summary>Finds the routing configurations of a checkout: plain files, Secrets, ConfigMaps, values and AlertmanagerConfigs.</summary>
internal static partial class RoutingFiles
{
    /// <returns>The report has the compared nodes, and the syntax errors of the changed files in the working copy.</returns>
    public static (Dictionary<string, RoutingSource> Sources, CheckoutReport Report) ReadAll(
        RenderedChange checkout,
        CheckoutVersion version
    )
    {
        var (sources, reports) = (new List<RoutingSource>(), new List<CheckoutReport>());
        var candidateFiles = AlertingText
            .ListYamlFiles(version)
            .Where(file => AlertingText.HasRoutes(file.Text) || ConfigurationKeyRegex().IsMatch(file.Origin?.Name ?? file.Text));
        foreach (var file in candidateFiles)
        {
            var fileErrors = new List<Finding>();
            foreach (var (index, source) in ReadFile(file, fileErrors).Index())
            {
                var id = $"{file.Id} {index}";
                sources.Add(source with { Id = id, Location = file.Origin?.Location ?? source.Location, Origin = file.Origin });
                reports.Add(CheckoutReport.Compare(file, source.Root));
            }

            var errors = ReferenceEquals(version, checkout.After) ? checkout.SelectFindingsIfChanged(file, fileErrors) : [];
            reports.Add(new() { Findings = [.. errors] });
        }

        sources.AddRange(version.Manifests.Resources.OfType<AlertmanagerConfigManifest>().Select(ReadManifest));
        return (sources.ToDictionary(source => source.Id), CheckoutReport.Sum(reports));
    }

    /// <summary>Routes do not depend on the Secrets that receivers reference.</summary>
    public static ConfigRendering RenderWithoutSecrets(AlertmanagerConfigManifest config, AlertmanagerVersion version) =>
        ConfigRendering.Render(config, version, ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>.Empty, new());

    /// <summary>Returns an AlertmanagerConfig as a whole configuration. Its route is empty if the manifest has none.</summary>
    public static ConfigMapping ToConfiguration(ConfigRendering rendering) =>
        new()
        {
            { "route", rendering.Route ?? [] },
            { "receivers", new ConfigSequence(rendering.Receivers) },
            { "inhibit_rules", new ConfigSequence(rendering.Inhibitions) },
            { "time_intervals", new ConfigSequence(rendering.Intervals) },
        };

    private static IEnumerable<RoutingSource> ReadFile(CheckoutFile file, List<Finding> errors)
    {
        if (IsConfiguration(file) && !AlertingText.HoldsVariables(file))
        {
            return ReadConfiguration(file, errors);
        }

        if (file.SyntaxErrors.Any())
        {
            return [];
        }

        var documents = file.Roots.Where(root =>
            root.FindText("kind") is null or "Secret" or "ConfigMap" or "HelmRelease" or "Application"
        );
        return documents.SelectMany(CheckoutFile.ListNodes).SelectMany(node => ReadNestedSources(file, node, errors));
    }

    private static List<RoutingSource> ReadNestedSources(CheckoutFile file, YamlNode node, List<Finding> errors)
    {
        if (node is YamlMapping values && HasRoute(values))
        {
            return [ReadPartialConfiguration(values)];
        }

        var embeddedFile = node is YamlScalar scalar ? file.GetOrParseEmbeddedFile(scalar) : null;
        return embeddedFile is not null && IsConfiguration(embeddedFile) ? ReadConfiguration(embeddedFile, errors) : [];
    }

    private static RoutingSource ReadPartialConfiguration(YamlMapping values)
    {
        var settings = (ConfigMapping)ConfigParser.Convert(values);
        return new(Id: "", values.Location, settings) { Text = ConfigWriter.Write(settings), IsPartial = true };
    }

    private static bool IsConfiguration(CheckoutFile file) =>
        AlertingText.HasRoutes(file.Text) && (RootKeyRegex().IsMatch(file.Text) || file.Roots.Any(HasRoute));

    private static bool HasRoute(YamlNode node)
    {
        var route = node.FindField("route");
        return route.FindField("receiver") is not null || route.FindField("routes") is not null;
    }

    private static List<RoutingSource> ReadConfiguration(CheckoutFile file, List<Finding> errors)
    {
        if (AlertingText.IsTemplate(file.Text) || GeneratedValueRegex().IsMatch(file.Text))
        {
            return [];
        }

        errors.AddRange(file.SyntaxErrors);
        var root = file.SyntaxErrors.Any() ? null : file.Roots.FirstOrDefault() as YamlMapping;
        if (root is null)
        {
            return [];
        }

        errors.AddRange(FindTemplateErrors(root));
        var fileStart = new SourceLocation(file.Path, Line: file.LineOffset + 1, Column: 1);
        var settings = (ConfigMapping)ConfigParser.Convert(root);
        return [new(Id: "", fileStart, settings) { Text = file.Text, Root = root }];
    }

    private static IEnumerable<Finding> FindTemplateErrors(YamlMapping root)
    {
        var templateFindings = new FindingList();
        TemplateValidator.CheckReceivers(templateFindings, root["receivers"], "receivers");
        return templateFindings.ListFindings(null, limit: 20).Select(finding => finding with { Severity = FindingSeverity.Error });
    }

    /// <summary>The integrations need Secrets, so amtool gets only the receivers' names, and the comparison uses their specs.</summary>
    private static RoutingSource ReadManifest(AlertmanagerConfigManifest config)
    {
        const string ParentReceiverName = "parent";
        var configuration = ToConfiguration(RenderWithoutSecrets(config, AlertmanagerVersion.Default));
        var specsByName = config
            .Spec["receivers"]
            .Items.DistinctBy(spec => spec["name"].Text)
            .ToDictionary(spec => $"{config.Name}/{spec["name"].Text}", spec => ConfigParser.Parse($"{spec}")!);
        var receiversWithSpecs = new ConfigSequence(specsByName.Select(spec => CreateEmptyReceiver(spec.Key).With("spec", spec.Value)));
        var emptyReceivers = new ConfigSequence(specsByName.Keys.Append(ParentReceiverName).Select(CreateEmptyReceiver));
        var parentRoute = new ConfigMapping
        {
            { "receiver", ParentReceiverName },
            { "routes", new ConfigSequence([configuration["route"]!]) },
        };
        var amtoolText = ConfigWriter.Write(configuration.With("route", parentRoute).With("receivers", emptyReceivers));
        return new(config.Name, config.Location, configuration.With("receivers", receiversWithSpecs)) { Text = amtoolText };
    }

    private static ConfigMapping CreateEmptyReceiver(string name) => new() { { "name", name } };

    [GeneratedRegex(@"alertmanager\.ya?ml")]
    private static partial Regex ConfigurationKeyRegex();

    [GeneratedRegex("^(?:route|receivers):", RegexOptions.Multiline)]
    private static partial Regex RootKeyRegex();

    /// <summary>Matches an encrypted value, an unquoted Jinja variable, and a variable that selects a receiver or an interval.</summary>
    [GeneratedRegex("""ENC\[|: \{\{ *[a-z]+_|\b(?:receiver|group_\w+|repeat_interval): *["']?(?:\{\{|\$)""")]
    private static partial Regex GeneratedValueRegex();
}
