using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Finds the manifest field or the Secret behind a promtool error that no monitor has caused. Most errors have no position, so the
/// locator searches for the shortest prefix of the configuration that promtool rejects. This also finds the second of two duplicates.
/// </summary>
internal sealed class ErrorLocator(PromtoolCheck promtool, RenderingInput input, PrometheusLedger ledger)
{
    /// <summary>Returns the result with the source of its error, or the same result if the source cannot be found.</summary>
    public async Task<ToolResult?> AddSourceAsync(ToolResult? result, ConfigMapping? configuration, CancellationToken cancellationToken)
    {
        var hasError = result is ToolResult.Invalid || (result is ToolResult.NotChecked && promtool.IsToolOlder(input.Version));
        if (!hasError || configuration is null)
        {
            return result;
        }

        var parts = configuration.SelectMany(section => ListParts(section.Key, section.Value)).ToList();
        var located = result;
        var (first, last) = (0, parts.Count - 1);
        while (first <= last)
        {
            var middle = (first + last) / 2;
            switch (await CheckAsync(parts.Take(middle + 1), cancellationToken))
            {
                case ToolResult.Invalid invalid when result is ToolResult.Invalid:
                    located = new ToolResult.Invalid($"{parts[middle].Source}: {invalid.Error}");
                    last = middle - 1;
                    break;
                case ToolResult.NotChecked skipped when result is ToolResult.NotChecked:
                    located = new ToolResult.NotChecked($"{skipped.Reason} (in {parts[middle].Source})");
                    last = middle - 1;
                    break;
                case ToolResult.Valid:
                    first = middle + 1;
                    break;
                default:
                    return result;
            }
        }

        return located;
    }

    private IEnumerable<Part> ListParts(string key, ConfigNode section) =>
        key switch
        {
            "scrape_configs" => ListItems(key, ((ConfigSequence)section).Where(IsAdditionalJob), (job, _) => DescribeJob(job)),
            "remote_write" => ListItems(key, (ConfigSequence)section, (_, index) => $"spec.remoteWrite[{index}]"),
            "remote_read" => ListItems(key, (ConfigSequence)section, (_, index) => $"spec.remoteRead[{index}]"),
            "alerting" => ((ConfigMapping)section).SelectMany(list => ListAlertingParts(list.Key, (ConfigSequence)list.Value)),
            _ => [new($"the {key} settings of the manifest", configuration => configuration.With(key, section))],
        };

    private IEnumerable<Part> ListAlertingParts(string key, ConfigSequence items) =>
        from part in ListItems(key, items, (_, index) => DescribeAlertingItem(key, index))
        select new Part(part.Source, root => root.With("alerting", part.AddTo(root["alerting"] as ConfigMapping ?? [])));

    private static IEnumerable<Part> ListItems(string key, IEnumerable<ConfigNode> items, Func<ConfigNode, int, string> describe) =>
        items.Select((item, index) => new Part(describe(item, index), parent => AppendItem(parent, key, item)));

    private static ConfigMapping AppendItem(ConfigMapping parent, string key, ConfigNode item) =>
        parent.With(key, new ConfigSequence(parent[key] as ConfigSequence ?? []) { item });

    private bool IsAdditionalJob(ConfigNode job) =>
        ledger.GetForm(RenderingWithValues.FindMonitor(JobText.GetName(job)) ?? "") == ResourceForm.NotSelected;

    private string DescribeJob(ConfigNode job) =>
        $"{FragmentReader.DescribeSecret(input, "additionalScrapeConfigs")}, job {HealthText.Quote(JobText.GetName(job))}";

    private string DescribeAlertingItem(string key, int index) =>
        key switch
        {
            "alertmanagers" when index < input.Spec["alerting"]["alertmanagers"].Count => $"spec.alerting.alertmanagers[{index}]",
            "alertmanagers" => FragmentReader.DescribeSecret(input, "additionalAlertManagerConfigs"),
            _ => FragmentReader.DescribeSecret(input, "additionalAlertRelabelConfigs"),
        };

    private async Task<ToolResult> CheckAsync(IEnumerable<Part> parts, CancellationToken cancellationToken)
    {
        var configuration = parts.Aggregate(new ConfigMapping(), (prefix, part) => part.AddTo(prefix));
        var text = ShardConfiguration.RenderText(configuration, 0, input.Spec);
        var result = await promtool.CheckConfigurationAsync(input.Version, [text], () => text, input.IsAgent, cancellationToken);
        return result.MaskSecrets(message => ConfigurationSecrets.MaskMessage(message, text));
    }

    private sealed record Part(string Source, Func<ConfigMapping, ConfigMapping> AddTo);
}
