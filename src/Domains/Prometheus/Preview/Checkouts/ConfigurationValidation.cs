using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Reconcile.Objects.Pods;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Validates the changed configurations, job lists and target lists of a checkout with promtool.</summary>
/// <param name="promtool">Null if the program is not installed.</param>
internal sealed partial class ConfigurationValidation(RenderedChange checkout, string? promtool)
{
    /// <summary>A job in a separate file inherits an unknown interval, which must not be shorter than its timeout.</summary>
    private const string LongInterval = "\nglobal: {scrape_interval: 1y}\n";

    /// <summary>The job of a probe replaces each address, so a target list can contain URLs.</summary>
    private const string AnyAddress = "relabel_configs: [{target_label: __address__, replacement: 'a:1'}]";

    public async Task<CheckoutReport> RunAsync(Predicate<string> isIgnored, CancellationToken cancellationToken)
    {
        var reports = new List<CheckoutReport>();
        var previousTexts = ListChangedTexts(checkout.Before).ToLookup(text => text.Name);
        foreach (var text in ListChangedTexts(checkout.After).Where(text => !isIgnored(text.File.Path)))
        {
            var previous = previousTexts[text.Name].FirstOrDefault()?.Content;
            var isTargetList = IsTargetList(previous ?? text.Content);
            bool IsForPrometheus(CheckoutFile? file) =>
                file is not null && (isTargetList || IsConfiguration(file)) && !IsForAnotherProgram(file);
            if (text.Content.Text != previous?.Text && (IsForPrometheus(text.Content) || IsForPrometheus(previous)))
            {
                reports.Add(await ValidateAsync(text, previous, cancellationToken));
            }
        }

        return CheckoutReport.Sum(reports);
    }

    private async Task<CheckoutReport> ValidateAsync(NamedText text, CheckoutFile? previous, CancellationToken cancellationToken)
    {
        if (promtool is null)
        {
            var report = CheckoutReport.Skip(text.File.Path, "the change was not validated, because promtool is not installed");
            return report with
            {
                MissingTools = [$"the Prometheus configuration was not validated, because {RuleValidation.NotInstalled}"],
            };
        }

        var isTargetList = IsTargetList(previous ?? text.Content);
        var (isDone, error) = await RunPromtoolAsync(text.Content, isTargetList, cancellationToken);
        if (error is null)
        {
            return CheckoutReport.Empty;
        }

        // A file that already has unknown fields is meant for another product, or for a newer release than this promtool.
        var oldError = previous is null ? null : (await RunPromtoolAsync(previous, isTargetList, cancellationToken)).Error;
        var hasSameError = EditedText.RemovePositions(oldError) == EditedText.RemovePositions(error);
        var isOldProblem = hasSameError || (NamesUnknownField(error) && NamesUnknownField(oldError));
        var message = FormatSafely(error, text);
        var cause = ToolResult.Interpret("promtool", versionOrder: 0, isDone, error) switch
        {
            _ when isOldProblem => "promtool also rejects the base",
            _ when IsForVmagent(text.Name, previous ?? text.Content) => "the file appears to be for vmagent",
            _ when IsWrapped(RemoveComments(text.Content)) => "the file has become a template or a manifest",
            ToolResult.NotChecked => "promtool cannot decide",
            _ => null,
        };
        if (cause is not null)
        {
            return CheckoutReport.Skip(text.File.Path, $"the change was not validated, because {cause}: {message}");
        }

        var lineIndex = EditedText.FindErrorLineIndex(error, text.Content.Text, previous?.Text, IsJobList(text.Content) ? 1 : 0);
        var location = text.File.Origin?.Location ?? text.Scalar?.LocateLine(lineIndex) ?? new(text.File.Path, lineIndex + 1, 1);
        var fix = NamesUnknownField(error) ? ". Correct the field, or set --promtool to a newer release" : "";
        var (field, rule) = (text.File.Origin?.Name ?? "", PrometheusValidationRules.RefusedByPrometheus.Id);
        return new() { Findings = [new(FindingSeverity.Error, location, field, $"promtool validation failed: {message}{fix}", rule)] };
    }

    private static bool NamesUnknownField(string? error) => error?.Contains("not found in type", StringComparison.Ordinal) == true;

    private Task<(bool IsDone, string? Error)> RunPromtoolAsync(CheckoutFile file, bool isTargetList, CancellationToken cancellationToken)
    {
        // promtool finds a target list through a job, and chooses the parser by the file's extension.
        var listName = file.Name.EndsWith(".json", StringComparison.Ordinal) ? "a.json" : "a.yml";
        var job = $"scrape_configs: [{{job_name: a, file_sd_configs: [{{files: [{listName}]}}], {AnyAddress}}}]";
        string[] RenameTargetList(string[] paths)
        {
            File.Move(paths[1], Path.Combine(Path.GetDirectoryName(paths[1])!, listName));
            return ["check", "config", paths[0]];
        }

        async Task<(bool IsDone, string? Error)> RunOnTextAsync(string text)
        {
            var command = PromtoolCheck.BuildConfigurationCheckArguments(isAgent: false);
            var run = await ConfigurationTool.RunAsync(
                promtool!,
                isTargetList ? [job, text] : [Complete(file, text)],
                paths => isTargetList ? RenameTargetList(paths) : [.. command, .. paths],
                RuleValidation.Limits,
                cancellationToken
            );
            return (run.IsDone, run.Error);
        }

        return EditedText.ValidateAsync(
            file.Text.Replace(ChartRendering.UnknownValue, "$UNKNOWN", StringComparison.Ordinal),
            RunOnTextAsync
        );
    }

    private string Complete(CheckoutFile file, string text)
    {
        if (IsJobList(file))
        {
            var indentedJobs = DocumentStartRegex().Replace(text, "").Replace("\n", "\n ", StringComparison.Ordinal);
            return $"{ScrapeSource.JobsKey}:\n {indentedJobs}{LongInterval}";
        }

        var hasOnlyJobs =
            file.Roots.FirstOrDefault() is YamlMapping { Entries: [{ Key: { Text: ScrapeSource.JobsKey, Location.Column: 1 } }] };
        return hasOnlyJobs && IsMentioned("scrape_config_files") ? text + LongInterval : text;
    }

    private IEnumerable<NamedText> ListChangedTexts(CheckoutVersion version) =>
        from file in AlertingText.ListYamlFiles(version)
        where (file.Origin?.IsChanged ?? checkout.IsChanged(file.Path)) && !AlertingText.HoldsVariables(file)
        from text in ListEmbeddedTexts(file).Prepend(new(file.Origin?.Name ?? file.Path, file, file, Scalar: null))
        select text;

    private static IEnumerable<NamedText> ListEmbeddedTexts(CheckoutFile file) =>
        from root in file.Roots
        where root.FindText("kind") is "ConfigMap" or "Secret" && !AlertingText.IsTemplate(file.Text)
        from entry in CheckoutFile.ListNodes(root).OfType<YamlMapping>().SelectMany(mapping => mapping.Entries)
        let content = entry.Value is YamlScalar scalar ? file.GetOrParseEmbeddedFile(scalar) : null
        where content is not null
        let name = $"{file.Path} {root.FindField("metadata").FindText("name")} {entry.Key.Text}"
        select new NamedText(name, file, content, (YamlScalar)entry.Value);

    /// <summary>The text decides too, because a syntax error can precede the first known key.</summary>
    private static bool IsConfiguration(CheckoutFile file) =>
        SectionRegex().IsMatch(file.Text) || file.Roots.Any(root => root is YamlMapping && ScrapeSource.IsSource(root)) || IsJobList(file);

    private static bool IsJobList(CheckoutFile file) =>
        file.Roots.FirstOrDefault() is YamlSequence list
        && ScrapeSource.IsSource(list)
        && file.Text.Contains("_config", StringComparison.Ordinal);

    private bool IsTargetList(CheckoutFile file) =>
        file.Roots.FirstOrDefault() is YamlSequence groups
        && groups.Items.Exists(group => group.FindField("targets") is YamlSequence)
        && groups.Items.TrueForAll(group => group is YamlMapping { Entries.Count: <= 2 } && group.FindField("name") is null)
        && IsMentioned("file_sd_configs");

    private bool IsMentioned(string key) =>
        AlertingText.ListYamlFiles(checkout.After).Any(file => file.Text.Contains(key, StringComparison.Ordinal));

    private static bool IsForAnotherProgram(CheckoutFile file) =>
        RemoveComments(file) is var text && (IsWrapped(text) || ForeignSyntaxRegex().IsMatch(text));

    private static bool IsWrapped(string text) => AlertingText.IsTemplate(text) || WrapperRegex().IsMatch(text);

    private static bool IsForVmagent(string name, CheckoutFile file) =>
        name.Contains("vmagent", StringComparison.Ordinal) || VmagentFieldRegex().IsMatch(RemoveComments(file));

    private static string RemoveComments(CheckoutFile file) => string.Join('\n', file.Text.Split('\n').Select(line => line.Split('#')[0]));

    private static string FormatSafely(string error, NamedText text) =>
        text.File.Origin?.IsSecret == true || text.File.Roots.Any(root => root.FindText("kind") == "Secret")
            ? "the error can quote a Secret, so it is not shown. Extract the file, and run promtool check config"
            : SecretMask.Redact(
                EditedText.RemovePositions(error),
                [.. CredentialRegex().Matches(text.Content.Text).Select(match => match.Groups["value"].Value)]
            );

    [GeneratedRegex(
        @"^(?:scrape_configs|scrape_config_files|rule_files|remote_write|remote_read):|^global:\s+(?:scrape|evaluation)_",
        RegexOptions.Multiline
    )]
    private static partial Regex SectionRegex();

    /// <summary>Matches a manifest, SOPS, and a block of a template.</summary>
    [GeneratedRegex(@"^(?:apiVersion|sops):|\{\{-? *end\b", RegexOptions.Multiline)]
    private static partial Regex WrapperRegex();

    /// <summary>Matches a unit test, and the fields of Promtail.</summary>
    [GeneratedRegex(@"^(?:tests|clients|positions|server):|\b(?:pipeline_stages|__path__)\b", RegexOptions.Multiline)]
    private static partial Regex ForeignSyntaxRegex();

    [GeneratedRegex(@"\b(?:stream_parse|series_limit|scrape_align_interval|scrape_offset|no_stale_markers|disable_keepalive):")]
    private static partial Regex VmagentFieldRegex();

    [GeneratedRegex("""(?:url|password|token|secret|credentials|key)["']?: *["']?(?<value>[^"',}\r\n]+)|//(?<value>[^\s/@]+)@""")]
    private static partial Regex CredentialRegex();

    [GeneratedRegex("^---", RegexOptions.Multiline)]
    private static partial Regex DocumentStartRegex();

    /// <param name="Name">Identifies the text in both versions of the checkout.</param>
    /// <param name="Scalar">The value that holds the text, or null if the text is the whole file.</param>
    private sealed record NamedText(string Name, CheckoutFile File, CheckoutFile Content, YamlScalar? Scalar);
}
