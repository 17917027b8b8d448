using System.Text;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Selection;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Builds the configuration and rule files of a Prometheus from the manifests in Git. This class selects the monitors and rules, then
/// validates each PrometheusRule separately so that an invalid one does not block the others. Finally, the class renders the configuration
/// with the referenced Secret and ConfigMap values and validates the result with promtool.
/// </summary>
internal sealed class FileAssembly(PromtoolCheck promtool, IReferencedObjects? referenced)
{
    /// <inheritdoc cref="CachedAssembly.RenderAsync"/>
    public async Task<RenderedFiles> RenderAsync(
        PrometheusManifest manifest,
        PrometheusLedger ledger,
        int shardCount,
        PrometheusLive? live,
        OwnSettings? fallback,
        CancellationToken cancellationToken
    )
    {
        var resources = ledger.ListResources(ResourceForm.Current).Select(resource => (MonitoringManifest)resource.Manifest!);
        var input = SelectedObjects.CreateInput(manifest.Prometheus, [.. resources], live?.EffectiveVersion) with
        {
            OwnValues = fallback?.Values,
        };
        input = input.WithFragments(field => manifest.FragmentsInGit?.GetValueOrDefault(field));
        var ruleFiles = await ValidatedRuleFiles.RenderAsync(input, ledger, live, promtool, cancellationToken);
        var hasRules = input.Spec["ruleSelector"].Exists;
        var rules = hasRules
            ? RuleFile.Distribute(ruleFiles, live?.Confirmed?.Rules ?? [], PrometheusLayout.GetMounted(live).RuleMaps)
            : [];
        var names = new PrometheusNames(manifest.Key);
        input = input with { RuleFolders = [.. rules.Select((_, index) => names.GetRuleFolder(index))] };
        return await RenderConfigurationAsync(input, ledger, rules, shardCount, live, cancellationToken);
    }

    /// <summary>Renders the configuration, and renders it again if a monitor is too large or a running Prometheus rejected it.</summary>
    private async Task<RenderedFiles> RenderConfigurationAsync(
        RenderingInput input,
        PrometheusLedger ledger,
        ImmutableArray<MarkedRules> rules,
        int shardCount,
        PrometheusLive? live,
        CancellationToken cancellationToken
    )
    {
        var (rendering, validation) = await ValidatedRendering.RenderAsync(input, referenced, ledger, promtool, cancellationToken);
        var notes = ledger.Notes;

        // Rules are stored in separate files. The operator can therefore update the rules even if it cannot render a configuration from the
        // new or the last known good Prometheus settings.
        RenderedFiles Refuse(string reason, ImmutableArray<string> warnings) =>
            new(null, reason, ledger.Selection, warnings) { ForRunningPods = WithNewRules(live?.Confirmed, rules, ledger) };
        if (rendering.MissingValuesMessage is { } missingError)
        {
            return Refuse(missingError, notes);
        }

        var renderingResult = rendering.Result;
        var assets = rendering.Assets;
        notes = notes.AddRange(FormatWarnings(renderingResult));
        if (renderingResult.Configuration is not { } configuration)
        {
            return Refuse(JoinErrors(renderingResult), notes);
        }

        var assetBytes = assets.Sum(asset => (long)Encoding.UTF8.GetByteCount(asset.Value));
        var canSplit = !input.RunsOnEachNode && VersionGates.ScrapeConfigFiles.Supports(input.Version);
        var (mainConfig, jobs, configurationBytes) = SplitOffJobsIfNeeded(configuration, assetBytes, canSplit, input, live);
        if (jobs.IsEmpty && configurationBytes > PrometheusLimits.ConfigurationBytes * PrometheusLimits.WarningRatio)
        {
            notes = notes.AddRange(ListSizeWarnings(configurationBytes, input.Version, canSplit, live));
        }

        var shardConfigurations = Enumerable
            .Range(0, shardCount)
            .Select(shard => RenderShard(mainConfig, shard, input, assets, jobs))
            .ToImmutableArray();
        var excessBytes = Encoding.UTF8.GetByteCount(shardConfigurations[0].Text) + assetBytes - PrometheusLimits.ConfigurationBytes;
        if (excessBytes > 0 && LargeMonitors.TryRejectMonitorsToFit(ledger, excessBytes, assets, renderingResult.Uses, live?.Confirmed))
        {
            return await RenderConfigurationAsync(input, ledger, rules, shardCount, live, cancellationToken);
        }

        var allBytes =
            shardConfigurations.Sum(text => (long)text.Text.Length + assetBytes)
            + jobs.Sum(file => (long)file.Text.Length)
            + rules.Sum(GetSize);
        var sizeError = FindSizeError(excessBytes, allBytes, shardCount, canSplit);
        validation = IgnoreErrorOfOlderTool(validation, input.Version);
        if (sizeError is not null)
        {
            return Refuse(sizeError, notes);
        }

        if (validation is ToolResult.Invalid invalid)
        {
            return Refuse($"promtool rejected the configuration: {invalid.Error}", notes);
        }

        var files = new PrometheusFiles(shardConfigurations, rules)
        {
            LazyRedactedText = DeferDisplayText(rendering.RedactedConfiguration, hasJobFiles: !jobs.IsEmpty, input.Spec),
            Jobs = jobs,
            Settings = new(input.Spec, rendering.OwnValues),
            Sources = ledger.Sources,
        };
        var hasNewRejections = TryRejectSuspectedMonitors(files, live, ledger);
        return hasNewRejections
            ? await RenderConfigurationAsync(input, ledger, rules, shardCount, live, cancellationToken)
            : new(files, null, ledger.Selection, notes) { Validation = validation };
    }

    private static IEnumerable<string> FormatWarnings(RenderingResult result) =>
        result.Notes.Where(note => !note.IsError).Select(note => $"{note.Job}: {note.Message}");

    private static string JoinErrors(RenderingResult result) =>
        string.Join("; ", result.Notes.Where(note => note.IsError).Select(note => $"{note.Job}: {note.Message}"));

    private static bool TryRejectSuspectedMonitors(PrometheusFiles files, PrometheusLive? live, PrometheusLedger ledger)
    {
        var newSuspects = FindSuspectedMonitors(files, live).Where(suspect => ledger.GetForm(suspect.Key) == ResourceForm.Current);
        return ledger.RejectAll(newSuspects);
    }

    /// <summary>Returns null if no files are confirmed, or if the new rules need a different number of ConfigMaps.</summary>
    private static PrometheusFiles? WithNewRules(
        PrometheusFiles? confirmedFiles,
        ImmutableArray<MarkedRules> rules,
        PrometheusLedger ledger
    )
    {
        if (confirmedFiles is null || confirmedFiles.Rules.Length != rules.Length)
        {
            return null;
        }

        return confirmedFiles with
        {
            Rules = rules,
            Sources = ledger.Sources,
        };
    }

    private static (ConfigMapping Main, ImmutableArray<MarkedJobs> JobFiles, long TotalBytes) SplitOffJobsIfNeeded(
        ConfigMapping configuration,
        long assetBytes,
        bool canSplit,
        RenderingInput input,
        PrometheusLive? live
    )
    {
        var baseConfig = configuration.Without("scrape_configs");
        var allJobs = (ConfigSequence)configuration["scrape_configs"]!;
        var configurationBytes =
            Encoding.UTF8.GetByteCount(ConfigWriter.Write(baseConfig))
            + allJobs.Sum(job => (long)JobText.Render(job).ByteCount)
            + assetBytes;
        var liveFileCount = live?.Confirmed?.Jobs.Length ?? 0;
        var needsJobFiles = configurationBytes > PrometheusLimits.ConfigurationBytes || liveFileCount > 0;
        var jobs = canSplit && needsJobFiles ? RenderedJobs.GetOrCreate(input).SplitIntoCachedFiles(allJobs, liveFileCount) : [];
        if (jobs.IsEmpty)
        {
            return (configuration, jobs, configurationBytes);
        }

        baseConfig.Add("scrape_config_files", ConfigSequence.FromTexts([JobFiles.GetGlob(jobs.Length)]));
        return (baseConfig, jobs, configurationBytes);
    }

    private ToolResult? IgnoreErrorOfOlderTool(ToolResult? validation, PrometheusVersion version) =>
        validation is ToolResult.Invalid { Error: var error } && promtool.IsToolOlder(version)
            ? new ToolResult.NotChecked($"promtool {promtool.FindToolVersion(version)} rejects it, but is older than Prometheus: {error}")
            : validation;

    private static IEnumerable<string> ListSizeWarnings(
        long configurationBytes,
        PrometheusVersion version,
        bool canSplit,
        PrometheusLive? live
    )
    {
        var usage = $"the configuration uses {configurationBytes >> 10} KiB of the {PrometheusLimits.ConfigurationBytes >> 10} KiB limit";
        if (!canSplit)
        {
            yield return $"{usage} for Prometheus {version}. To use any number of monitors, "
                + $"upgrade to {VersionGates.ScrapeConfigFiles.Range}";
        }
        else if (PrometheusLayout.GetMounted(live).JobSecrets == 0)
        {
            yield return $"{usage} for one Secret. Beyond that limit, the pods must restart to mount more Secrets";
        }
    }

    /// <summary>Returns a message that explains which size limit the files exceed, or null if the files are within all limits.</summary>
    /// <param name="excessBytes">The number of bytes by which the configuration exceeds the capacity of a Secret.</param>
    private static string? FindSizeError(long excessBytes, long allBytes, int shardCount, bool canSplit)
    {
        if (excessBytes > 0)
        {
            var remediation = canSplit
                ? "Reduce the size of the certificates or the largest monitor"
                : "Select fewer monitors or use a newer Prometheus version";
            return "the configuration and its certificates exceed the Secret size limit of "
                + $"{PrometheusLimits.ConfigurationBytes >> 10} KiB. {remediation}";
        }

        if (allBytes > PrometheusLimits.AllFilesBytes)
        {
            return $"the configuration and rule files for {Plural.Format(shardCount, "shard")} exceed the "
                + $"{PrometheusLimits.AllFilesBytes >> 20} MiB that the operator can store for a rollback. Use fewer shards or rules";
        }

        return null;
    }

    /// <summary>Returns the monitors whose current version was rejected by a running Prometheus.</summary>
    private static IEnumerable<KeyValuePair<string, string>> FindSuspectedMonitors(PrometheusFiles files, PrometheusLive? live)
    {
        if (live is null || live.Suspects.ByName.IsEmpty)
        {
            return [];
        }

        return from monitor in LastKnownGoodMonitors.FromFiles(files).Keys
            let reason = live.FindHoldBackReason(monitor, ResourceDigests.GetDigests(files)[monitor])
            where reason is not null
            select KeyValuePair.Create(monitor, reason);
    }

    private static long GetSize(MarkedRules rules) => rules.Files.Sum(file => (long)file.Value.Length);

    /// <summary>
    /// Defers rendering of the configuration text that is displayed to users. This is a separate method so that the closure captures only
    /// these three arguments.
    /// </summary>
    private static Lazy<string?> DeferDisplayText(ConfigMapping? configuration, bool hasJobFiles, SpecNode spec) =>
        new(() => configuration is null ? null : RenderDisplayText(configuration, hasJobFiles, spec));

    private static string RenderDisplayText(ConfigMapping configuration, bool hasJobFiles, SpecNode spec) =>
        hasJobFiles
            ? JobText.RenderFirstShardConfiguration(
                configuration.Without("scrape_configs"),
                (ConfigSequence)configuration["scrape_configs"]!,
                spec
            )
            : ShardConfiguration.RenderText(configuration, 0, spec);

    /// <summary>
    /// Renders the configuration of one shard and embeds the configuration's digest. A shard that is retained only for its data after a
    /// scale-down gets a configuration without scrape jobs. That shard also sends no alerts, because its rules evaluate stale data.
    /// </summary>
    private static MarkedText RenderShard(
        ConfigMapping configuration,
        int shard,
        RenderingInput input,
        ImmutableSortedDictionary<string, string> assets,
        ImmutableArray<MarkedJobs> jobs
    )
    {
        var scrapingShardCount = (int)Math.Max(1, input.Spec["shards"].WholeNumber ?? 1);
        var shardConfiguration = ShardConfiguration.ExpandForShard(configuration, shard, input.Spec);
        if (shard < scrapingShardCount)
        {
            return RenderWithDigest(shardConfiguration, assets, jobs, scrapingShardCount, input.IsAgent);
        }

        var retainedConfiguration = shardConfiguration.Without("scrape_configs").Without("scrape_config_files").Without("alerting");
        return RenderWithDigest(retainedConfiguration, assets, jobs: [], scrapingShardCount: 0, input.IsAgent);
    }

    private static MarkedText RenderWithDigest(
        ConfigMapping configuration,
        ImmutableSortedDictionary<string, string> assets,
        ImmutableArray<MarkedJobs> jobs,
        int scrapingShardCount,
        bool isAgent
    )
    {
        var digest = Digests.HashParts([
            ConfigWriter.Write(configuration),
            .. assets.SelectMany(asset => new[] { asset.Key, asset.Value }),
            .. jobs.Select(file => file.Digest),
        ]);
        ConfigurationMark.AddTo(configuration, digest, scrapingShardCount, isAgent);
        return new(digest, ConfigWriter.Write(configuration)) { Assets = assets };
    }
}
