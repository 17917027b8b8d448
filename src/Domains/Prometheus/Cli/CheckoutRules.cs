using System.CommandLine;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Preview;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Reconcile.Checking;
using GitOpsOperator.Reconcile.Preview;

namespace GitOpsOperator.Domains.Prometheus.Cli;

/// <summary>Reads and validates the PrometheusRules and plain rule files for <c>preview</c>.</summary>
/// <param name="imageFolder">The folder of promtool in the container image.</param>
internal sealed class CheckoutRules(string imageFolder) : ICheckoutReader<RuleChange>
{
    private static readonly ParsingLimits Limits = new(TimeSpan.FromSeconds(20), 384L << 20);

    private readonly RemoteServerOptions _access = new(
        "prometheus",
        "URL of Prometheus, Thanos Query or Mimir, with any path prefix",
        isRequired: true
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
        _server = _access.Connect(parsed)!;
        var download = _settings.ReadAsync(_server, checkout, parsed, cancellationToken);
        var baseErrors = new List<Finding>();
        var before = ListFiles(checkout.Before, baseErrors);
        var errors = new List<Finding>();
        var after = ListFiles(checkout.After, errors);
        checkout.Findings.AddRange(errors.Select(error => IsUnrelated(error) ? error with { Severity = FindingSeverity.Warning } : error));
        var parser = new RuleFileParser(await download);
        if (baseErrors.Count > 0)
        {
            checkout.Notes.Add($"{baseErrors[0].Location.Path} is invalid at the base commit, so existing rules can appear as new");
        }

        checkout.UncheckedChanges.AddRange(UncheckedRuleChanges.List(checkout).Distinct());
        var promtool = ConfigurationTool.FindProgram("promtool", parsed.GetValue(_promtool), imageFolder);
        foreach (var file in after.ExceptBy(before.Select(file => file.Text), file => file.Text))
        {
            await ValidateAsync(file, promtool, checkout, cancellationToken);
        }

        return new(cluster: null, parser.Parse(before), parser.Parse(after), new RuleReplayer(_server, (_, expression) => expression));

        // An error of a manifest can hide a changed patch or base, so only the old errors of plain files are tolerated.
        bool IsUnrelated(Finding error) => !checkout.IsChanged(error.Location.Path) && !checkout.After.Manifests.Findings.Contains(error);
    }

    public void Dispose() => _server?.Dispose();

    private static List<RuleFileText> ListFiles(CheckoutVersion version, List<Finding> errors)
    {
        var kind = MonitoringKind.PrometheusRule;
        errors.AddRange(
            version.Manifests.Findings.Where(finding =>
                finding.Severity == FindingSeverity.Error && (finding.Subject is null || finding.Subject.Value.Domain == kind.Domain)
            )
        );

        // The manifest of the only Prometheus provides enforcedNamespaceLabel.
        var input = version.Manifests.Documents.OfType<PrometheusDocument>().ToList() is [var server]
            ? SelectedObjects.CreateInput(server.Prometheus, [])
            : null;
        var manifests =
            from rule in version.Manifests.Resources.OfType<MonitoringDocument>()
            where rule.Kind == kind.Name
            let text = input is null ? RuleFile.Render(rule, SelectedObjects.DefaultVersion) : RuleFile.Render(rule, input)
            select new RuleFileText(rule.Key, text, rule.ExpressionLocations);
        var plainFiles = version
            .Texts.Where(file => PlainRuleFile.IsRuleFile(file.Value))
            .Select(file => PlainRuleFile.Read(file.Key, file.Value, errors));
        return [.. manifests, .. plainFiles.OfType<RuleFileText>()];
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
            checkout.Notes.Add(
                "templates and recording rules were not validated, because promtool is not installed. "
                    + "Install it from a Prometheus release, and add it to PATH or set --promtool"
            );
            return;
        }

        // The server may know newer fields than promtool, and may enable experimental functions.
        var (isDone, error) = await ConfigurationTool.ValidateAsync(
            promtool,
            [file.Text],
            PromtoolCheck.BuildRuleCheckArguments([]),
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
                checkout.Notes.Add($"some rules were not validated: {skipped.Reason}");
                break;
        }
    }

    private static Finding CreateError(RuleFileText file, string error)
    {
        var groups = ConfigReader
            .ListItems(ConfigReader.Read(file.Text), "groups")
            .Select(group => ConfigReader.GetText(group["name"]))
            .ToList();
        var location = PromtoolError.FindRule(error) is { } rule ? file.Locations!.Find(groups.IndexOf(rule.Group), rule.Index) : null;
        location ??= file.Locations!.Groups.SelectMany(group => group).FirstOrDefault(new SourceLocation($"{file.Resource}", 1, 1));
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
