using System.CommandLine;
using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>
/// Implements <c>explain alertmanager/NAME PATH</c>, which shows the selected AlertmanagerConfigs and the merged routes. The command needs
/// no cluster, because routes do not depend on the Secrets that receivers reference.
/// </summary>
internal sealed class RouteExplainer(string defaultAmtool) : IManifestExplainer, IOfflineAlertRouter
{
    /// <summary>Replaces an unknown base configuration. It has an integration, because the real one may deliver alerts.</summary>
    internal const string UnknownBase = """
        route: {receiver: (base configuration)}
        receivers: [{name: (base configuration), webhook_configs: [{}]}]
        """;

    private readonly Option<string> _amtoolOption = new("--amtool")
    {
        Description = "Directory of amtool binaries (VERSION/amtool) for validating --base-config",
        DefaultValueFactory = _ => defaultAmtool,
    };

    private readonly Option<string?> _baseFileOption = new("--base-config")
    {
        Description = "File with the alertmanager.yaml of the base configuration's Secret, for routing alerts when PATH is specified",
    };

    /// <summary>The content of the base configuration's file. It is cached because the file may be a pipe.</summary>
    private string? _baseText;

    public ImmutableArray<Option> Options => [_amtoolOption, _baseFileOption];

    public async Task<ManifestExplanation> ExplainAsync(
        ClusterManifest manifest,
        ParseResult parseResult,
        CancellationToken cancellationToken
    )
    {
        var alertmanager = (AlertmanagerManifest)manifest;
        var root = MergeRoutes(alertmanager, parseResult);
        List<string> lines = [.. alertmanager.Configs.Select(config => DescribeSelection(alertmanager, config))];
        if (root is null)
        {
            lines.Add(DescribeMissingRootRoute(alertmanager));
        }
        else if (alertmanager.BaseConfigName is null && parseResult.GetValue(_baseFileOption) is null)
        {
            lines.Add(
                $"! the base configuration is stored in a Secret, so its routes are unknown. To include them, set {_baseFileOption.Name}"
            );
        }

        using var amtool = new AmtoolCheck(parseResult.GetRequiredValue(_amtoolOption));
        if (
            _baseText is not null
            && await amtool.ValidateAsync(alertmanager.Version, _baseText, cancellationToken) is ToolResult.Invalid invalid
        )
        {
            lines.Add($"! amtool rejects the base configuration: {MarkdownText.ToPrintable(invalid.Error)}");
        }

        lines.AddRange(RouteText.Write(root, alertmanager));
        return new(string.Join('\n', lines).TrimStart('\n'), IsUsable: root is not null);
    }

    public IAlertRoutes? ReadRoutes(ClusterManifest manifest, ParseResult parsed) =>
        RoutingTree.Create(MergeRoutes((AlertmanagerManifest)manifest, parsed));

    private RouteNode? MergeRoutes(AlertmanagerManifest manifest, ParseResult parsed)
    {
        var @base = manifest.BaseConfigName is null ? ReadBaseFile(parsed.GetValue(_baseFileOption)) : RenderBaseConfig(manifest);
        if (RouteNode.ReadRoot(@base) is null)
        {
            return null;
        }

        var selectedRenderings = manifest
            .Configs.Where(config => EvaluateSelection(manifest, config).IsSelected)
            .Select(config => RoutingFiles.RenderWithoutSecrets(config, manifest.Version));
        return RouteNode.ReadRoot(MergedConfiguration.Create(manifest).Merge(@base!, selectedRenderings));
    }

    private ConfigMapping? ReadBaseFile(string? path)
    {
        try
        {
            var yaml = path is null ? UnknownBase : ReadBaseTextOnce(path);
            return ConfigParser.Parse(yaml) as ConfigMapping;
        }
        catch (InvalidDataException exception)
        {
            throw new CommandException($"{_baseFileOption.Name}: {path} {exception.Message}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandException($"{_baseFileOption.Name}: cannot read {path}: {error.Message}");
        }
    }

    private static string DescribeMissingRootRoute(AlertmanagerManifest manifest) =>
        manifest.BaseConfigName is { } baseName
            ? $"! rejected: spec.alertmanagerConfiguration: cannot find AlertmanagerConfig {baseName}, or it has no route"
            : "! rejected: the base configuration has no route";

    private string ReadBaseTextOnce(string path) => _baseText ??= File.ReadAllText(path);

    private static ConfigMapping? RenderBaseConfig(AlertmanagerManifest manifest)
    {
        var baseConfig = manifest.Configs.FirstOrDefault(config => config.Name == manifest.BaseConfigName);
        var rendering = baseConfig is null ? null : RoutingFiles.RenderWithoutSecrets(baseConfig, manifest.Version);
        return rendering?.Route is null ? null : RoutingFiles.ToConfiguration(rendering);
    }

    private static (bool IsSelected, string Reason) EvaluateSelection(AlertmanagerManifest manifest, AlertmanagerConfigManifest config) =>
        config.Name == manifest.BaseConfigName
            ? (false, "this resource is the base configuration (spec.alertmanagerConfiguration)")
            : ConfigSelection.Evaluate(manifest, config, namespaceLabels: null);

    private static string DescribeSelection(AlertmanagerManifest manifest, AlertmanagerConfigManifest config)
    {
        var (isSelected, reason) = EvaluateSelection(manifest, config);
        var resource = $"AlertmanagerConfig {config.Name} ({config.Location.Path}:{config.Location.Line})";
        return isSelected ? $"+ {resource}: selected: {reason}" : $"- {resource}: not selected: {reason}";
    }
}
