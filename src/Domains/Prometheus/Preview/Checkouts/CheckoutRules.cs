using System.CommandLine;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs.Checkouts;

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
    private readonly RemoteSettings _settings = new();
    private readonly Option<string?> _promtoolOption = ValidatingTool.CreateOption("promtool");
    private RemoteServer? _server;
    private (LoadedState State, LoadedConfiguration? Configuration, ServerSettings Settings) _loaded;

    public IEnumerable<Option> Options => [.. _serverOptions.All, .. _settings.Options, _promtoolOption];

    public async Task<(RenderedChange, CheckoutReport)> SelectEnvironmentAsync(
        RenderedChange checkout,
        PreviewRun run,
        CancellationToken cancellationToken
    )
    {
        if (!run.IsOffline)
        {
            _server = _serverOptions.CreateServerIfConfigured(run.Parsed)
                ?? throw new CommandException("missing --prometheus-url. Set it, or use --validate-only");
        }

        var server = new LoadedState(_server, run.RequestTimeout);
        var loaded = await server.ReadConfigurationAsync(cancellationToken);
        var (settings, note) = _settings.Read(loaded, run.IsOffline, hasFailed: !server.Errors.IsEmpty, run.Parsed);
        _loaded = (server, loaded, settings);
        var otherEnvironments = CheckoutServer.ListOtherEnvironments(checkout, loaded);
        (checkout, var report) = EnvironmentVariants.Separate(checkout, [.. settings.ExternalLabels.Values], otherEnvironments);
        return (checkout, report with { Notes = note is null ? [] : [note] });
    }

    public async Task<(RuleChange, CheckoutReport)> ReadAsync(RenderedChange checkout, PreviewRun run, CancellationToken cancellationToken)
    {
        var (server, loaded, _) = _loaded;
        var scraping = new ScrapeComparison(checkout, loaded);
        await scraping.RunAsync(server, run.IsOffline, cancellationToken);
        var files = new CheckoutRuleFiles(checkout, scraping.OldServer, scraping.NewServer, _settings.IsPrometheus);
        var changesServer = run.ChangesRoutes || scraping.Jobs is not null;
        var needsServerRules =
            changesServer
            || !files.Before.Select(file => file.Text).SequenceEqual(files.After.Select(file => file.Text))
            || scraping.OldServer.Manifest?.Spec != scraping.NewServer.Manifest?.Spec;
        var serverFiles = needsServerRules ? await server.ReadRulesAsync(cancellationToken) : [];

        var serverPatterns = RuleLoading.HaveSharedFile(serverFiles ?? [], files.Before) ? loaded?.RuleFiles : null;
        var matching = new RuleFileMatching(checkout, files, serverPatterns ?? []);
        var rules = new RuleLoading(scraping, matching, serverFiles ?? []).Select(files.Before, files.After);
        var (change, hasForeignRules) = CreateChange(
            scraping,
            rules,
            (serverFiles ?? []).ToLookup(file => matching.IsDelisted(file.Path!)),
            run
        );
        var metrics = PreviewMessages.JoinNames(change.ChangedMetrics, MaxListedMetrics);
        CheckoutReport[] reports =
        [
            .. MonitoringKind.InCluster.Select(kind =>
                new ManifestChanges(checkout, kind).CreateReport(scraping.NewServer.Manifest is not null)
            ),
            files.Report,
            .. await ValidateAsync(checkout, files, rules, run, cancellationToken),
            scraping.CreateReport(hasForeignRules || serverFiles is null),
            .. new MovedRules(checkout).Report(change),
            matching.CreateReport(),
            new()
            {
                HasUnlistedRules = serverFiles is null && (changesServer || change.ChangedMetrics.Count > 0) && !run.IsOffline,
                Notes = metrics is "" ? [] : [$"affected recorded metrics: {metrics}"],
                ServerErrors = server.Errors,
            },
            rules.Report,
        ];
        return (change, CheckoutReport.Sum(reports));
    }

    public void Dispose() => _server?.Dispose();

    private async Task<List<CheckoutReport>> ValidateAsync(
        RenderedChange checkout,
        CheckoutRuleFiles files,
        LoadedRules rules,
        PreviewRun run,
        CancellationToken cancellationToken
    )
    {
        var path = ConfigurationTool.FindProgram("promtool", run.Parsed.GetValue(_promtoolOption), imageFolder);
        var promtool = new ValidatingTool(
            "promtool",
            "a Prometheus",
            path,
            PrometheusValidationRules.RefusedByPrometheus,
            PromtoolCheck.ConfigurationLimits
        );
        var validation = new RuleValidation(checkout, _loaded.State, promtool);
        List<CheckoutReport> reports = [];

        // A file that a server starts to load is validated too.
        foreach (var file in ListNewTexts(files.Before, files.After).Union(ListNewTexts(rules.Before, rules.After)))
        {
            var previous = rules.Before.Find(item => RuleLoading.GetName(item) == RuleLoading.GetName(file));
            reports.Add(await validation.ValidateAsync(file, previous, cancellationToken));
        }

        return [.. reports, await new ConfigurationValidation(checkout, promtool).RunAsync(run.Ignored, cancellationToken)];
    }

    private static IEnumerable<RuleFileText> ListNewTexts(List<RuleFileText> before, List<RuleFileText> after) =>
        after.ExceptBy(before.Select(file => file.Text), file => file.Text);

    private (RuleChange Change, bool HasForeignRules) CreateChange(
        ScrapeComparison scraping,
        LoadedRules rules,
        ILookup<bool, RuleFileText> serverFilesByIsDelisted,
        PreviewRun run
    )
    {
        var settings = _loaded.Settings;
        var (oldSettings, newSettings) = scraping.Settings is var (before, after)
            ? _settings.ReadChange(before, after, run.Parsed)
            : (settings, settings);
        var oldRules = new RuleFileParser(oldSettings).Parse(rules.Before);
        var newRules = new RuleFileParser(newSettings).Parse(rules.After);
        var keptRules = ParseForeignRules(serverFilesByIsDelisted[false], settings, [oldRules, newRules]);
        var foreignRules = keptRules.Add(ParseForeignRules(serverFilesByIsDelisted[true], settings, [oldRules, newRules]));
        var unselectedNames = rules.Unselected.Concat(serverFilesByIsDelisted[true].Select(file => file.Name));
        var selection = scraping
            .NewServer.Selection.ToImmutableDictionary()
            .SetItems(unselectedNames.Select(name => KeyValuePair.Create(name, false)));

        IQueryTransport transport = _server is null ? new UnavailableServer("--validate-only is set") : _server;
        var tracer = new AlertTracer(transport, (_, expression) => expression, () => scraping.Jobs);
        var replayer = new RuleReplayer(transport, (_, expression) => expression);
        var rulesAfter = newRules.Add(keptRules) with { Selection = selection, ExpectsNewSeries = tracer.AddsTargets };
        return (new(cluster: null, oldRules.Add(foreignRules), rulesAfter, replayer, tracer), !foreignRules.Rules.IsEmpty);
    }

    /// <summary>The server also loads rules from other repositories, and from charts that the change does not render.</summary>
    private static AlertRuleSet ParseForeignRules(IEnumerable<RuleFileText> serverFiles, ServerSettings settings, AlertRuleSet[] ownRules)
    {
        var ownNames = ownRules
            .SelectMany(set =>
                set.Rules.Select(rule => (rule.Group, rule.Name)).Concat(set.Recordings.Select(item => (item.Rule.Group, item.Metric)))
            )
            .ToHashSet();
        var serverRules = new RuleFileParser(settings).Parse(serverFiles);
        return serverRules with
        {
            Rules = serverRules.Rules.RemoveAll(rule => ownNames.Contains((rule.Group, rule.Name))),
            Recordings = serverRules.Recordings.RemoveAll(item => ownNames.Contains((item.Rule.Group, item.Metric))),
        };
    }
}
