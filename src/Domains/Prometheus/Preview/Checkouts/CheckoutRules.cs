using System.CommandLine;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Checking;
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
        var lists = (Before: RuleFileList.ReadAll(checkout.Before), After: RuleFileList.ReadAll(checkout.After));
        var baseFindings = checkout.Before.Manifests.Findings.ToList();
        List<RuleFileText> baseFiles =
        [
            .. RenderPrometheusRules(checkout, scraping.OldServer, scraping.NewServer),
            .. ReadBaseFilesAndNoteErrors(checkout, baseFindings),
        ];
        List<RuleFileText> proposedFiles =
        [
            .. RenderPrometheusRules(checkout, scraping.NewServer, scraping.OldServer),
            .. ReadProposedFilesAndReportFindings(checkout, lists, baseFindings),
        ];

        LokiRules.RemoveAndReport(baseFiles, proposedFiles, _report);

        // Rules that can no longer be read are not removed.
        baseFiles.RemoveAll(file => IsEntirelySkipped(checkout.After, RuleValidation.LocateStart(file).Path));
        var needsServerRules =
            !baseFiles.Select(file => file.Text).SequenceEqual(proposedFiles.Select(file => file.Text))
            || checkout.ChangesRoutes
            || scraping.Jobs is not null
            || scraping.OldServer.Manifest?.Spec != scraping.NewServer.Manifest?.Spec;
        var serverFiles = needsServerRules ? await server.ReadRulesAsync(cancellationToken) : [];
        var serverPatterns = HaveSharedFile(serverFiles ?? [], baseFiles) ? loaded?.RuleFiles : null;
        var matching = new RuleFileMatching(checkout, lists, (ListPaths(baseFiles), ListPaths(proposedFiles)), [.. serverPatterns ?? []]);
        var rules = CreateRuleLoading(checkout, scraping, matching, serverFiles ?? []).Select(baseFiles, proposedFiles);

        // A file that a server starts to load is validated too.
        var promtool = ConfigurationTool.FindProgram("promtool", parsed.GetValue(_promtoolOption), imageFolder);
        var validation = new RuleValidation(checkout, _report, server, promtool, imageFolder);
        foreach (var file in ListNewTexts(baseFiles, proposedFiles).Union(ListNewTexts(rules.Before, rules.After)))
        {
            var previous = rules.Before.Find(item => RuleLoading.GetName(item) == RuleLoading.GetName(file));
            await validation.ReportErrorsAsync(file, previous, cancellationToken);
        }

        var (oldSettings, newSettings) = scraping.Settings is var (before, after)
            ? Settings.ReadChange(before, after, parsed)
            : (settings, settings);
        var (oldRules, newRules) = (
            new RuleFileParser(oldSettings).Parse(rules.Before),
            new RuleFileParser(newSettings).Parse(rules.After)
        );
        var serverFilesByIsDelisted = (serverFiles ?? []).ToLookup(file => matching.IsDelisted(file.Path!));
        var keptRules = ParseForeignRules(serverFilesByIsDelisted[false], settings, [oldRules, newRules]);
        var foreignRules = keptRules.Add(ParseForeignRules(serverFilesByIsDelisted[true], settings, [oldRules, newRules]));
        var unselectedNames = rules.Unselected.Concat(serverFilesByIsDelisted[true].Select(file => file.Name));
        scraping.ReportUnknownAlerts(serverFiles is null ? null : foreignRules);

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
        new MovedRules(checkout, _report).Report(change);
        var mayAffectOtherRules = checkout.ChangesRoutes || scraping.Jobs is not null || change.ChangedMetrics.Count > 0;
        _report.HasUnlistedRules = serverFiles is null && mayAffectOtherRules && !checkout.IsOffline;
        if (change.ChangedMetrics.Count > 0)
        {
            _report.Notes.Add($"affected recorded metrics: {PreviewMessages.JoinNames(change.ChangedMetrics, MaxListedMetrics)}");
        }

        var configurationReport = await new ConfigurationValidation(checkout, promtool).RunAsync(cancellationToken);
        return (change, _report.Combine(configurationReport).Combine(matching.CreateReport()).Combine(rules.Report));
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
        CheckoutComparison checkout,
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

    private List<RuleFileText> ReadProposedFilesAndReportFindings(
        CheckoutComparison checkout,
        (List<RuleFileList> Before, List<RuleFileList> After) lists,
        List<Finding> baseFindings
    )
    {
        static bool IsListed(List<RuleFileList> owners, CheckoutFile file) =>
            file.Origin is null && owners.SelectMany(list => list.RelativeEntries).Any(entry => entry.MatchesExactly(file.Path));

        var plainFiles = new List<RuleFileText>();
        foreach (var file in AlertingText.ListYamlFiles(checkout.After))
        {
            var findings = new List<Finding>();
            var baseFile = file.Origin is null ? checkout.Before.Files.GetValueOrDefault(file.Path) : null;
            plainFiles.AddRange(
                new RuleFileFinder(file, baseFile, _report, findings) { IsListed = IsListed(lists.After, file) }.FindRuleFiles()
            );
            var relevantFindings = findings.Where(finding => IsErrorOrRelevantWarning(finding, baseFindings));
            var isNewlyListed = findings.Count > 0 && IsListed(lists.After, file) && !IsListed(lists.Before, file);
            _report.Findings.AddRange(isNewlyListed ? relevantFindings : checkout.SelectFindingsIfChanged(file, relevantFindings));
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
