using System.CommandLine;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs.Checkouts;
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
    private readonly RemoteSettings _settings = new();
    private readonly Option<string?> _promtoolOption = new("--promtool")
    {
        Description = "promtool, or a directory with promtool or VERSION/promtool. Defaults to a search of PATH",
        HelpName = "PATH",
    };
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
        var otherEnvironments = CheckoutServer.ListOtherEnvironments(checkout.Before, loaded);
        (checkout, var report) = EnvironmentVariants.Separate(checkout, [.. settings.ExternalLabels.Values], otherEnvironments);
        return (checkout, report with { Notes = note is null ? [] : [note] });
    }

    public async Task<(RuleChange, CheckoutReport)> ReadAsync(RenderedChange checkout, PreviewRun run, CancellationToken cancellationToken)
    {
        var (server, loaded, settings) = _loaded;
        var scraping = new ScrapeComparison(checkout, loaded);
        var knowsSelectors = scraping.NewServer.Manifest is not null;
        var reports = MonitoringKind.InCluster.Select(kind => new ManifestChanges(checkout, kind).CreateReport(knowsSelectors)).ToList();
        await scraping.RunAsync(server, run.IsOffline, cancellationToken);

        var lists = (Before: RuleFileList.ReadAll(checkout.Before), After: RuleFileList.ReadAll(checkout.After));
        var plain = ReadPlainFiles(checkout, lists);
        List<RuleFileText> baseFiles = [.. RenderPrometheusRules(checkout, scraping.OldServer, scraping.NewServer), .. plain.Before];
        List<RuleFileText> proposedFiles = [.. RenderPrometheusRules(checkout, scraping.NewServer, scraping.OldServer), .. plain.After];
        var loki = LokiRules.Find(baseFiles, proposedFiles);
        baseFiles.RemoveAll(file => loki.Manifests.Contains(file.Resource));
        proposedFiles.RemoveAll(file => loki.Manifests.Contains(file.Resource));
        reports.AddRange(plain.Report, loki.Report);

        // Rules that can no longer be read are not removed.
        baseFiles.RemoveAll(file => IsEntirelySkipped(checkout.After, RuleValidation.LocateStart(file).Path, plain.Report));
        var needsServerRules =
            !baseFiles.Select(file => file.Text).SequenceEqual(proposedFiles.Select(file => file.Text))
            || run.ChangesRoutes
            || scraping.Jobs is not null
            || scraping.OldServer.Manifest?.Spec != scraping.NewServer.Manifest?.Spec;
        var serverFiles = needsServerRules ? await server.ReadRulesAsync(cancellationToken) : [];
        var serverPatterns = HaveSharedFile(serverFiles ?? [], baseFiles) ? loaded?.RuleFiles : null;
        var matching = new RuleFileMatching(checkout, lists, (ListPaths(baseFiles), ListPaths(proposedFiles)), [.. serverPatterns ?? []]);
        var rules = CreateRuleLoading(checkout, scraping, matching, serverFiles ?? []).Select(baseFiles, proposedFiles);

        // A file that a server starts to load is validated too.
        var promtool = ConfigurationTool.FindProgram("promtool", run.Parsed.GetValue(_promtoolOption), imageFolder);
        var validation = new RuleValidation(checkout, server, promtool, imageFolder);
        foreach (var file in ListNewTexts(baseFiles, proposedFiles).Union(ListNewTexts(rules.Before, rules.After)))
        {
            var previous = rules.Before.Find(item => RuleLoading.GetName(item) == RuleLoading.GetName(file));
            reports.Add(await validation.ValidateAsync(file, previous, cancellationToken));
        }

        var (oldSettings, newSettings) = scraping.Settings is var (before, after)
            ? _settings.ReadChange(before, after, run.Parsed)
            : (settings, settings);
        var (oldRules, newRules) = (
            new RuleFileParser(oldSettings).Parse(rules.Before),
            new RuleFileParser(newSettings).Parse(rules.After)
        );
        var serverFilesByIsDelisted = (serverFiles ?? []).ToLookup(file => matching.IsDelisted(file.Path!));
        var keptRules = ParseForeignRules(serverFilesByIsDelisted[false], settings, [oldRules, newRules]);
        var foreignRules = keptRules.Add(ParseForeignRules(serverFilesByIsDelisted[true], settings, [oldRules, newRules]));
        var unselectedNames = rules.Unselected.Concat(serverFilesByIsDelisted[true].Select(file => file.Name));
        reports.Add(scraping.CreateReport(serverFiles is null ? null : foreignRules));

        IQueryTransport transport = _server is null ? new UnavailableServer("--validate-only is set") : _server;
        var tracer = new AlertTracer(transport, (_, expression) => expression, () => scraping.Jobs);
        var change = new RuleChange(
            cluster: null,
            oldRules.Add(foreignRules),
            newRules.Add(keptRules) with
            {
                Selection = scraping
                    .NewServer.Selection.ToImmutableDictionary()
                    .SetItems(unselectedNames.Select(name => KeyValuePair.Create(name, false))),
                ExpectsNewSeries = tracer.AddsTargets,
            },
            new RuleReplayer(transport, (_, expression) => expression),
            tracer
        );
        reports.AddRange(new MovedRules(checkout).Report(change));
        reports.AddRange(
            await new ConfigurationValidation(checkout, promtool).RunAsync(run.IsIgnored, cancellationToken),
            matching.CreateReport()
        );
        var mayAffectOtherRules = run.ChangesRoutes || scraping.Jobs is not null || change.ChangedMetrics.Count > 0;
        var metrics = PreviewMessages.JoinNames(change.ChangedMetrics, MaxListedMetrics);
        var report = new CheckoutReport
        {
            HasUnlistedRules = serverFiles is null && mayAffectOtherRules && !run.IsOffline,
            Notes = metrics is "" ? [] : [$"affected recorded metrics: {metrics}"],
            ServerErrors = server.Errors,
        };
        return (change, CheckoutReport.Sum([.. reports, report, rules.Report]));
    }

    public void Dispose() => _server?.Dispose();

    private static List<string> ListPaths(List<RuleFileText> files) => [.. files.Select(file => file.Path).OfType<string>().Distinct()];

    private static IEnumerable<RuleFileText> ListNewTexts(List<RuleFileText> before, List<RuleFileText> after) =>
        after.ExceptBy(before.Select(file => file.Text), file => file.Text);

    /// <summary>The server's <c>rule_files</c> describes the checkout only if both have a rule file with the same name.</summary>
    private static bool HaveSharedFile(List<RuleFileText> serverFiles, List<RuleFileText> baseFiles) =>
        serverFiles
            .Join(baseFiles, file => Path.GetFileName(file.Path), file => Path.GetFileName(file.Path), (outer, inner) => (outer, inner))
            .Any(pair => RuleLoading.ListRuleNames(pair.outer).Intersect(RuleLoading.ListRuleNames(pair.inner)).Any());

    private static RuleLoading CreateRuleLoading(
        RenderedChange checkout,
        ScrapeComparison scraping,
        RuleFileMatching matching,
        List<RuleFileText> serverFiles
    )
    {
        var (before, after) = (
            new RuleSelectors(checkout.Before, scraping.OldServer),
            new RuleSelectors(checkout.After, scraping.NewServer)
        );
        Loading Decide(RuleFileText file, bool isAfterChange) =>
            file switch
            {
                { Resource: { } key } => (isAfterChange ? after : before).Decide(key),
                { Path: { } path } => matching.Decide(path, isAfterChange),
                _ => Loading.Unknown,
            };
        return new(Decide, serverFiles);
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

    private static bool IsEntirelySkipped(CheckoutVersion version, string path, CheckoutReport report) =>
        version.Files.TryGetValue(path, out var file) && report.SkipReasons.ContainsKey(file) && !report.HasComparedNodes(file);

    private (IEnumerable<RuleFileText> Before, IEnumerable<RuleFileText> After, CheckoutReport Report) ReadPlainFiles(
        RenderedChange checkout,
        (List<RuleFileList> Before, List<RuleFileList> After) lists
    )
    {
        static bool IsListed(List<RuleFileList> owners, CheckoutFile file) =>
            file.Origin is null && owners.SelectMany(list => list.RelativeEntries).Any(entry => entry.MatchesExactly(file.Path));

        var before = AlertingText.ListYamlFiles(checkout.Before).Select(file => new RuleFileFinder(file, previous: null).Find()).ToList();
        var previousByPath = before.Where(found => found.File.Origin is null).ToDictionary(found => found.File.Path);
        List<FoundRules> after =
        [
            .. from file in AlertingText.ListYamlFiles(checkout.After)
            let previous = file.Origin is null ? previousByPath.GetValueOrDefault(file.Path) : null
            select new RuleFileFinder(file, previous) { IsListed = IsListed(lists.After, file) }.Find(),
        ];

        // A repository that already uses a feature of Thanos or Mimir is not meant for Prometheus.
        List<Finding> oldFindings = [.. checkout.Before.Manifests.Findings, .. previousByPath.Values.SelectMany(found => found.Findings)];
        bool AppliesToServer(Finding warning) => _settings.IsPrometheus ?? !oldFindings.Exists(old => old.Message == warning.Message);
        var findings =
            from found in after.Where(found => found.Findings.Count > 0)
            let relevant = found.Findings.Where(finding => finding.Severity == FindingSeverity.Error || AppliesToServer(finding))
            let isNewlyListed = IsListed(lists.After, found.File) && !IsListed(lists.Before, found.File)
            from finding in isNewlyListed ? relevant : checkout.SelectFindingsIfChanged(found.File, relevant)
            select finding;
        var notes =
            from error in oldFindings
            where error.Severity == FindingSeverity.Error && checkout.IsChanged(error.Location.Path)
            select $"existing rules can appear as new, because {error.Location.Path} is invalid at the base commit";
        var report = CheckoutReport.Sum(before.Concat(after).Select(found => found.Report));
        report = report with { Findings = [.. findings], Notes = [.. notes.Take(1)] };
        return (before.SelectMany(found => found.Rules), after.SelectMany(found => found.Rules), report);
    }

    private static IEnumerable<RuleFileText> RenderPrometheusRules(RenderedChange checkout, CheckoutServer server, CheckoutServer other)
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
