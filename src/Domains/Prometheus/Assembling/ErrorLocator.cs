using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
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
    public async Task<ToolResult?> AddSourceAsync(ToolResult? toolResult, ConfigMapping? configuration, CancellationToken cancellationToken)
    {
        var mayBeRejectedByOlderTool = toolResult is ToolResult.NotChecked && promtool.IsToolOlder(input.Version);
        var hasError = toolResult is ToolResult.Invalid || mayBeRejectedByOlderTool;
        if (!hasError || configuration is null)
        {
            return toolResult;
        }

        var parts = configuration.SelectMany(section => SplitSectionIntoParts(section.Key, section.Value)).ToList();
        var resultWithSource = toolResult;
        var low = 0;
        var high = parts.Count - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var prefixResult = await ValidatePartsAsync(parts.Take(middle + 1), cancellationToken);
            if (prefixResult is ToolResult.Valid)
            {
                low = middle + 1;
            }
            else if (AddSourceIfSameKindOfFailure(prefixResult, toolResult, parts[middle].Source) is { } locatedFailure)
            {
                resultWithSource = locatedFailure;
                high = middle - 1;
            }
            else
            {
                return toolResult;
            }
        }

        return resultWithSource;
    }

    private static ToolResult? AddSourceIfSameKindOfFailure(ToolResult prefixResult, ToolResult? fullResult, string source) =>
        prefixResult switch
        {
            ToolResult.Invalid invalid when fullResult is ToolResult.Invalid => new ToolResult.Invalid($"{source}: {invalid.Error}"),
            ToolResult.NotChecked notChecked when fullResult is ToolResult.NotChecked => new ToolResult.NotChecked(
                $"{notChecked.Reason} (in {source})"
            ),
            _ => null,
        };

    private IEnumerable<Part> SplitSectionIntoParts(string key, ConfigNode section) =>
        key switch
        {
            "scrape_configs" => CreatePartPerItem(key, ((ConfigSequence)section).Where(IsAdditionalJob), (job, _) => DescribeJob(job)),
            "remote_write" => CreatePartPerItem(key, (ConfigSequence)section, (_, index) => $"spec.remoteWrite[{index}]"),
            "remote_read" => CreatePartPerItem(key, (ConfigSequence)section, (_, index) => $"spec.remoteRead[{index}]"),
            "alerting" => ((ConfigMapping)section).SelectMany(list => ListAlertingParts(list.Key, (ConfigSequence)list.Value)),
            _ => [new($"the {key} settings of the manifest", configuration => configuration.With(key, section))],
        };

    private IEnumerable<Part> ListAlertingParts(string key, ConfigSequence items) =>
        CreatePartPerItem(key, items, (_, index) => DescribeAlertingItem(key, index)).Select(NestUnderAlerting);

    private static Part NestUnderAlerting(Part part)
    {
        ConfigMapping AddToAlertingSection(ConfigMapping root)
        {
            var alerting = root["alerting"] as ConfigMapping ?? [];
            return root.With("alerting", part.AddTo(alerting));
        }

        return new Part(part.Source, AddToAlertingSection);
    }

    private static IEnumerable<Part> CreatePartPerItem(
        string key,
        IEnumerable<ConfigNode> items,
        Func<ConfigNode, int, string> describeSource
    ) => items.Select((item, index) => new Part(describeSource(item, index), parent => AppendItem(parent, key, item)));

    private static ConfigMapping AppendItem(ConfigMapping parent, string key, ConfigNode item) =>
        parent.With(key, new ConfigSequence(parent[key] as ConfigSequence ?? []) { item });

    private bool IsAdditionalJob(ConfigNode job) =>
        ledger.GetForm(RenderingWithValues.FindMonitorName(JobText.GetName(job)) ?? "") == ResourceForm.NotSelected;

    private string DescribeJob(ConfigNode job) =>
        $"{FragmentReader.DescribeSecret(input, "additionalScrapeConfigs")}, job {HealthText.Quote(JobText.GetName(job))}";

    private string DescribeAlertingItem(string key, int index) =>
        key switch
        {
            "alertmanagers" when index < input.Spec["alerting"]["alertmanagers"].Count => $"spec.alerting.alertmanagers[{index}]",
            "alertmanagers" => FragmentReader.DescribeSecret(input, "additionalAlertManagerConfigs"),
            _ => FragmentReader.DescribeSecret(input, "additionalAlertRelabelConfigs"),
        };

    private async Task<ToolResult> ValidatePartsAsync(IEnumerable<Part> parts, CancellationToken cancellationToken)
    {
        var configuration = parts.Aggregate(new ConfigMapping(), (prefix, part) => part.AddTo(prefix));
        var text = ShardConfiguration.RenderText(configuration, 0, input.Spec);
        var toolResult = await promtool.CheckConfigurationAsync(input.Version, [text], () => text, input.IsAgent, cancellationToken);
        return toolResult.MaskSecrets(message => ConfigurationSecrets.MaskMessage(message, text));
    }

    private sealed record Part(string Source, Func<ConfigMapping, ConfigMapping> AddTo);
}
