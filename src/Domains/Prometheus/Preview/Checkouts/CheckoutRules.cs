using System.CommandLine;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview.Checkouts;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Reads the PrometheusRules and plain rule files for <c>preview</c>.</summary>
/// <param name="imageFolder">The folder of promtool in the container image.</param>
internal sealed class CheckoutRules(string imageFolder) : ICheckoutRuleReader
{
    private const int MaxListedMetrics = 10;

    private readonly RemoteServerOptions _serverOptions = new(
        "prometheus",
        "URL of Prometheus, Thanos Query or Mimir, with any path prefix. Required without --validate-only"
    );
    private readonly CheckoutReport _report = new();
    private readonly Option<string?> _promtoolOption = new("--promtool")
    {
        Description = "promtool, or a directory with promtool or VERSION/promtool. Defaults to a search of PATH",
        HelpName = "PATH",
    };
    private RemoteServer? _server;
    private (LoadedState State, LoadedConfiguration? Configuration, ServerSettings Settings) _loaded;

    private RemoteSettings Settings => field ??= new(_report);

    public IEnumerable<Option> Options => [.. _serverOptions.All, .. Settings.Options, _promtoolOption];

    public async Task<CheckoutComparison> SelectEnvironmentAsync(
        CheckoutComparison checkout,
        ParseResult parsed,
        CancellationToken cancellationToken
    )
    {
        if (!checkout.IsOffline)
        {
            _server = _serverOptions.CreateServerIfConfigured(parsed)
                ?? throw new CommandException("missing --prometheus-url. Set it, or use --validate-only");
        }

        var server = new LoadedState(_server, checkout.RequestTimeout, _report);
        var loaded = await server.ReadConfigurationAsync(cancellationToken);
        var settings = Settings.Read(loaded, checkout.IsOffline, parsed);
        _loaded = (server, loaded, settings);
        var otherEnvironments = CheckoutServer.ListOtherEnvironments(checkout.Before, loaded);
        return EnvironmentVariants.Separate(checkout, _report, [.. settings.ExternalLabels.Values], otherEnvironments);
    }

    public async Task<(RuleChange, CheckoutReport)> ReadAsync(
        CheckoutComparison checkout,
        ParseResult parsed,
        CancellationToken cancellationToken
    )
    {
        var (server, loaded, settings) = _loaded;
        var scraping = new ScrapeComparison(checkout, _report, loaded);
        foreach (var kind in MonitoringKind.InCluster)
        {
            new ManifestChanges(checkout, _report, kind).AddToReport(knowsSelectors: scraping.NewServer.Manifest is not null);
        }

        await scraping.RunAsync(server, cancellationToken);
        var baseFindings = checkout.Before.Manifests.Findings.ToList();
        List<RuleFileText> baseFiles =
        [
            .. RenderPrometheusRules(checkout, scraping.OldServer, scraping.NewServer),
            .. ReadBaseFilesAndNoteErrors(checkout, baseFindings),
        ];
        List<RuleFileText> proposedFiles =
        [
            .. RenderPrometheusRules(checkout, scraping.NewServer, scraping.OldServer),
            .. ReadProposedFilesAndReportFindings(checkout, baseFindings),
        ];

        LokiRules.RemoveAndReport(baseFiles, proposedFiles, _report);

        // Rules that can no longer be read are not removed.
        baseFiles.RemoveAll(file => IsEntirelySkipped(checkout.After, RuleValidation.LocateStart(file).Path));
        var validation = new RuleValidation(checkout, _report, server, parsed.GetValue(_promtoolOption), imageFolder);
        foreach (var file in proposedFiles.ExceptBy(baseFiles.Select(file => file.Text), file => file.Text))
        {
            await validation.ReportErrorsAsync(file, cancellationToken);
        }

        var (oldSettings, newSettings) = scraping.Settings is var (before, after)
            ? Settings.ReadChange(before, after, parsed)
            : (settings, settings);
        var (oldRules, newRules) = (new RuleFileParser(oldSettings).Parse(baseFiles), new RuleFileParser(newSettings).Parse(proposedFiles));
        var changesRules = !baseFiles.Select(file => file.Text).SequenceEqual(proposedFiles.Select(file => file.Text));
        var foreignRules =
            changesRules
            || checkout.ChangesRoutes
            || scraping.Jobs is not null
            || scraping.OldServer.Manifest?.Spec != scraping.NewServer.Manifest?.Spec
                ? await ReadForeignRulesAsync(server, settings, [oldRules, newRules], cancellationToken)
                : AlertRuleSet.Empty;
        scraping.ReportUnknownAlerts(foreignRules);

        IQueryTransport transport = _server is null ? new UnavailableServer("--validate-only is set") : _server;
        var tracer = new AlertTracer(transport, (_, expression) => expression, () => scraping.Jobs);
        var change = new RuleChange(
            cluster: null,
            oldRules.Add(foreignRules),
            newRules.Add(foreignRules) with
            {
                Selection = scraping.NewServer.Selection,
                ExpectsNewSeries = tracer.AddsTargets,
            },
            new RuleReplayer(transport, (_, expression) => expression),
            tracer
        );
        new MovedRules(checkout, _report).Report(change);
        var mayAffectOtherRules = checkout.ChangesRoutes || scraping.Jobs is not null || change.ChangedMetrics.Count > 0;
        _report.HasUnlistedRules = foreignRules is null && mayAffectOtherRules && !checkout.IsOffline;
        if (change.ChangedMetrics.Count > 0)
        {
            _report.Notes.Add($"affected recorded metrics: {PreviewMessages.JoinNames(change.ChangedMetrics, MaxListedMetrics)}");
        }

        return (change, _report);
    }

    public void Dispose() => _server?.Dispose();

    /// <summary>The server also loads rules from other repositories, and from charts that the change does not render.</summary>
    /// <returns>Null if the server does not list its rules.</returns>
    private static async Task<AlertRuleSet?> ReadForeignRulesAsync(
        LoadedState server,
        ServerSettings settings,
        AlertRuleSet[] ownRules,
        CancellationToken cancellationToken
    )
    {
        var names = ownRules.SelectMany(set =>
            set.Rules.Select(rule => (rule.Group, rule.Name)).Concat(set.Recordings.Select(item => (item.Rule.Group, item.Metric)))
        );
        return await server.ReadRulesAsync([.. names], cancellationToken) is { } file ? new RuleFileParser(settings).Parse([file]) : null;
    }

    private bool IsEntirelySkipped(CheckoutVersion version, string path) =>
        version.Files.TryGetValue(path, out var file) && _report.SkipReasons.ContainsKey(file) && !_report.HasComparedNodes(file);

    private List<RuleFileText> ReadBaseFilesAndNoteErrors(CheckoutComparison checkout, List<Finding> findings)
    {
        var files = AlertingText
            .ListYamlFiles(checkout.Before)
            .SelectMany(file => new RuleFileFinder(file, baseFile: null, _report, file.Origin is null ? findings : []).FindRuleFiles())
            .ToList();
        if (findings.Find(finding => finding.Severity == FindingSeverity.Error && checkout.IsChanged(finding.Location.Path)) is { } error)
        {
            _report.Notes.Add($"existing rules can appear as new, because {error.Location.Path} is invalid at the base commit");
        }

        return files;
    }

    private List<RuleFileText> ReadProposedFilesAndReportFindings(CheckoutComparison checkout, List<Finding> baseFindings)
    {
        var plainFiles = new List<RuleFileText>();
        foreach (var file in AlertingText.ListYamlFiles(checkout.After))
        {
            var findings = new List<Finding>();
            var baseFile = file.Origin is null ? checkout.Before.Files.GetValueOrDefault(file.Path) : null;
            plainFiles.AddRange(new RuleFileFinder(file, baseFile, _report, findings).FindRuleFiles());
            var relevantFindings = findings.Where(finding => IsErrorOrRelevantWarning(finding, baseFindings));
            _report.Findings.AddRange(checkout.SelectFindingsIfChanged(file, relevantFindings));
        }

        return plainFiles;
    }

    private bool IsErrorOrRelevantWarning(Finding finding, List<Finding> baseFindings)
    {
        if (finding.Severity == FindingSeverity.Error)
        {
            return true;
        }

        // A repository that already uses a feature of Thanos or Mimir is not meant for Prometheus.
        bool IsNewWarning() => !baseFindings.Exists(baseFinding => baseFinding.Message == finding.Message);
        var appliesToServer = Settings.IsPrometheus ?? IsNewWarning();
        return appliesToServer;
    }

    private static IEnumerable<RuleFileText> RenderPrometheusRules(CheckoutComparison checkout, CheckoutServer server, CheckoutServer other)
    {
        // The server's manifest provides enforcedNamespaceLabel.
        var input = server.Manifest is { } manifest ? SelectedObjects.CreateInput(manifest, []) : null;
        var rules = server.Resources.Where(resource => resource.Kind == MonitoringKind.PrometheusRule.Name);
        foreach (var rule in rules.Where(rule => server.MayLoad(rule, other)))
        {
            var text = input is null ? RuleFile.Render(rule, SelectedObjects.DefaultVersion) : RuleFile.Render(rule, input);
            var file = new RuleFileText(rule.Key, text, rule.ExpressionLocations);
            yield return checkout.IsRendered(rule.Location) ? file.Relocate(rule.Location, CheckoutServer.GetName(rule)) : file;
        }
    }
}
