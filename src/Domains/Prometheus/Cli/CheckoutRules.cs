using System.CommandLine;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Preview;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Domains.Prometheus.Cli;

/// <summary>Reads and validates the PrometheusRules and plain rule files for <c>preview</c>.</summary>
/// <param name="imageFolder">The folder of promtool in the container image.</param>
internal sealed class CheckoutRules(string imageFolder) : ICheckoutReader<RuleChange>
{
    private static readonly ParsingLimits Limits = new(TimeSpan.FromSeconds(20), 384L << 20);

    private readonly RemoteServerOptions _access = new(
        "prometheus",
        "URL of Prometheus, Thanos Query or Mimir, with any path prefix. Required without --validate-only"
    );
    private readonly RemoteSettings _settings = new();
    private readonly Option<string?> _promtool = new("--promtool")
    {
        Description = "promtool, or a directory with promtool or VERSION/promtool. Defaults to a search of PATH",
        HelpName = "PATH",
    };
    private RemoteServer? _server;

    public IEnumerable<Option> Options => [.. _access.All, .. _settings.Options, _promtool];

    public async Task<RuleChange> ReadAsync(CheckoutComparison checkout, ParseResult parsed, CancellationToken cancellationToken)
    {
        if (!checkout.IsOffline)
        {
            _server = _access.Connect(parsed) ?? throw new CommandException("missing --prometheus-url. Set it, or use --validate-only");
        }

        var parser = new RuleFileParser(await _settings.ReadAsync(_server, checkout, parsed, cancellationToken));
        new ManifestChanges(checkout, MonitoringKind.PrometheusRule).Report();
        var baseFindings = checkout.Before.Manifests.Findings.ToList();
        var before = ReadBase(checkout, baseFindings);
        var after = ReadChange(checkout, baseFindings);

        // Rules that can no longer be read are not removed.
        before.RemoveAll(file =>
            checkout.After.Files.GetValueOrDefault(LocateStart(file).Path) is { SkipReason: not null, ComparedNodes.Count: 0 }
        );
        var promtool = ConfigurationTool.FindProgram("promtool", parsed.GetValue(_promtool), imageFolder);
        foreach (var file in after.ExceptBy(before.Select(file => file.Text), file => file.Text))
        {
            await ValidateAsync(file, promtool, checkout, cancellationToken);
        }

        IRuleReplayer replayer = _server is null
            ? new UnavailableReplayer("--validate-only is set")
            : new RuleReplayer(_server, (_, expression) => expression);
        var change = new RuleChange(cluster: null, parser.Parse(before), parser.Parse(after), replayer);
        new MovedRules(checkout).Report(change);
        return change;
    }

    public void Dispose() => _server?.Dispose();

    private static List<RuleFileText> ReadBase(CheckoutComparison checkout, List<Finding> findings)
    {
        var files = AlertingText
            .ListYamlFiles(checkout.Before)
            .SelectMany(file => new RuleFileFinder(file, former: null, findings).Find())
            .ToList();
        if (findings.Find(finding => finding.Severity == FindingSeverity.Error && checkout.IsChanged(finding.Location.Path)) is { } error)
        {
            checkout.Notes.Add($"existing rules can appear as new, because {error.Location.Path} is invalid at the base commit");
        }

        return [.. RenderManifests(checkout.Before), .. files];
    }

    private List<RuleFileText> ReadChange(CheckoutComparison checkout, List<Finding> baseFindings)
    {
        var findings = new List<Finding>();
        var files = AlertingText
            .ListYamlFiles(checkout.After)
            .SelectMany(file => new RuleFileFinder(file, checkout.Before.Files.GetValueOrDefault(file.Path), findings).Find())
            .ToList();
        checkout.Findings.AddRange(
            from finding in findings
            where
                checkout.IsChanged(finding.Location.Path)
                && (finding.Severity == FindingSeverity.Error || (_settings.IsPrometheus ?? IsNew(finding)))
            select finding
        );
        return [.. RenderManifests(checkout.After), .. files];

        // A repository that already uses a feature of Thanos or Mimir is not meant for Prometheus.
        bool IsNew(Finding warning) => !baseFindings.Exists(old => old.Message == warning.Message);
    }

    private static IEnumerable<RuleFileText> RenderManifests(CheckoutVersion version)
    {
        // The manifest of the only Prometheus provides enforcedNamespaceLabel.
        var input = version.Manifests.Manifests.OfType<PrometheusManifest>().ToList() is [var server]
            ? SelectedObjects.CreateInput(server.Prometheus, [])
            : null;
        return from rule in version.Manifests.Resources.OfType<MonitoringManifest>()
            where rule.Kind == MonitoringKind.PrometheusRule.Name
            let text = input is null ? RuleFile.Render(rule, SelectedObjects.DefaultVersion) : RuleFile.Render(rule, input)
            select new RuleFileText(rule.Key, text, rule.ExpressionLocations);
    }

    private static async Task ValidateAsync(
        RuleFileText file,
        string? promtool,
        CheckoutComparison checkout,
        CancellationToken cancellationToken
    )
    {
        if (promtool is null)
        {
            checkout.MissingTools.Add(
                "templates and recording rules were not validated, because promtool is not installed. "
                    + "Install it from a Prometheus release, and add it to PATH or set --promtool"
            );
            return;
        }

        // The server may know newer fields than promtool, and may enable experimental functions.
        var (isDone, error) = await ConfigurationTool.ValidateAsync(
            promtool,
            [file.Text],
            PromtoolCheck.BuildRuleCheckArguments(["promql-experimental-functions"]),
            Limits,
            cancellationToken
        );
        var versionOrder = error?.Contains("not found in type", StringComparison.Ordinal) == true ? -1 : 0;
        var needsFeature = error?.Contains("is not enabled", StringComparison.Ordinal) == true;
        switch (
            ToolResult.Interpret(
                "promtool",
                versionOrder,
                isDone && !needsFeature,
                error is null ? null : PromtoolError.RemovePosition(error)
            )
        )
        {
            case ToolResult.Invalid invalid:
                checkout.Findings.Add(CreateError(file, invalid.Error));
                break;
            case ToolResult.NotChecked skipped:
                checkout.AddNotPreviewed(LocateStart(file).Path, $"some rules were not validated: {skipped.Reason}");
                break;
        }
    }

    private static SourceLocation LocateStart(RuleFileText file) =>
        file.Locations!.Groups.SelectMany(group => group).FirstOrDefault(new SourceLocation($"{file.Resource}", 1, 1));

    private static Finding CreateError(RuleFileText file, string error)
    {
        var groups = ConfigReader
            .ListItems(ConfigReader.Read(file.Text), "groups")
            .Select(group => ConfigReader.GetText(group["name"]))
            .ToList();
        var location = PromtoolError.FindRule(error) is { } rule ? file.Locations!.Find(groups.IndexOf(rule.Group), rule.Index) : null;
        location ??= LocateStart(file);
        return new(
            FindingSeverity.Error,
            location.Value,
            "",
            $"promtool validation failed: {error}",
            PrometheusValidationRules.RefusedByPrometheus.Id,
            file.Resource
        );
    }
}
