using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Builds the configuration and rule files of a Prometheus from the manifests in Git. This class selects the monitors and rules, then
/// validates each PrometheusRule separately so that an invalid one does not block the others. Finally, the class renders the configuration
/// with the referenced Secret and ConfigMap values and validates the result with promtool.
/// </summary>
internal sealed class FileAssembly(PromtoolCheck promtool, IReferencedObjects? referenced, ISelectableObjects? cluster, TimeProvider time)
{
    private static readonly string TooLarge =
        "adding this resource would push the configuration and its certificates over the Secret size limit of "
        + $"{PrometheusLimits.ConfigurationBytes >> 10} KiB";

    private static readonly ImmutableDictionary<string, Replacement> None = ImmutableDictionary<string, Replacement>.Empty;

    private readonly IncompleteResources _incomplete = new(time);

    /// <param name="shards">The number of shards that need a configuration.</param>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    /// <param name="former">
    /// The last known good Prometheus settings. If set, rendering uses the Secret and ConfigMap values that were stored with those
    /// settings. If null, the current values are read from Kubernetes.
    /// </param>
    public Task<RenderedFiles> RenderAsync(
        PrometheusDocument document,
        int shards,
        PrometheusLive? live,
        OwnSettings? former,
        CancellationToken cancellationToken
    ) => RenderOnceAsync(document, shards, live, former, None, cancellationToken);

    /// <param name="replaced">
    /// Replacements for monitors that are too large or that a running Prometheus rejects, keyed by <c>Kind namespace/name</c>.
    /// </param>
    private async Task<RenderedFiles> RenderOnceAsync(
        PrometheusDocument document,
        int shards,
        PrometheusLive? live,
        OwnSettings? former,
        ImmutableDictionary<string, Replacement> replaced,
        CancellationToken cancellationToken
    )
    {
        var prometheus = document.Prometheus;
        var candidates = SelectionCandidates.Collect(document, cluster, RecoveredResources.FindInUnreadFiles(document, live?.Confirmed));
        var judged = candidates
            .Objects.Select(item =>
                (Item: item, Verdict: MonitorSelection.Evaluate(prometheus, item, candidates.LabelsOf(item.Key.Namespace)))
            )
            .ToList();
        var selected = judged.Where(entry => entry.Verdict.IsSelected).Select(entry => entry.Item).ToArray();
        var unread = RecoveredResources.Recover(document, candidates.Objects, live?.Confirmed);
        var input = SelectedObjects.InputOf(prometheus, selected, live?.VersionInForce) with
        {
            Kept = unread.Monitors,
            OwnValues = former?.Values,
        };
        var sound = await ValidatedRuleFiles.SelectAsync(input, selected, unread.Rules, live, promtool, cancellationToken);
        var selection = new SelectionVerdicts(document, candidates, live?.Confirmed);
        foreach (var (item, verdict) in judged)
        {
            selection.Judge(item, verdict, sound);
        }

        selection.KeepUnread(unread.Monitors.Select(monitor => monitor.FullName).Concat(sound.Unread.Select(RecoveredResources.NameOf)));
        ImmutableArray<string> notes =
        [
            .. candidates.NotesOn(selected.Select(item => item.Key).ToHashSet()),
            .. sound.Notes,
            .. promtool.Reader(input.Version) is null
                ? new[] { $"cannot validate the configuration and rules: promtool {input.Version.Major}.x is not installed" }
                : [],
        ];

        var hasRules = prometheus.Spec["ruleSelector"].Exists;
        var rules = hasRules ? RuleFile.Distribute(sound.Files, live?.Confirmed?.Rules ?? [], PrometheusLayout.Mounted(live).RuleMaps) : [];
        var names = new PrometheusNames(document.Key);
        var (rendering, fault) = await ValidatedRendering.RenderAsync(
            input.Without(replaced.Keys).With(replaced.Values.Select(one => one.Former).OfType<KeptMonitor>()) with
            {
                RuleFolders = [.. rules.Select((_, index) => names.RuleFolder(index))],
            },
            referenced,
            new(document.Key, live?.Confirmed, _incomplete),
            promtool,
            cancellationToken
        );
        selection.Keep(rendering.Kept);
        var reasons = replaced.ToLookup(one => one.Value.Former is null, one => KeyValuePair.Create(one.Key, one.Value.Why));
        selection.Keep(reasons[false]);
        selection.LeaveOut(reasons[true]);
        selection.LeaveOut(rendering.LeftOut);
        notes = [.. selection.Notes, .. notes];
        if (rendering.Missing is { } missing)
        {
            return Refuse(missing);
        }

        var rendered = rendering.Result;
        var assets = rendering.Assets;
        notes = notes.AddRange(rendered.Notes.Where(note => !note.Refuses).Select(note => $"{note.Job}: {note.Message}"));
        if (rendered.Configuration is not { } configuration)
        {
            return Refuse(string.Join("; ", rendered.Notes.Where(note => note.Refuses).Select(note => $"{note.Job}: {note.Message}")));
        }

        var assetBytes = assets.Sum(asset => (long)Encoding.UTF8.GetByteCount(asset.Value));
        var canDivide = !input.OnEachNode && VersionGates.ScrapeConfigFiles.Admits(input.Version);
        var rest = configuration.Without("scrape_configs");
        var all = (ConfigSequence)configuration["scrape_configs"]!;
        var bytes = Encoding.UTF8.GetByteCount(ConfigWriter.Write(rest)) + all.Sum(job => (long)JobText.Render(job).Bytes) + assetBytes;
        ImmutableArray<MarkedJobs> jobs =
            canDivide && (bytes > PrometheusLimits.ConfigurationBytes || live?.Confirmed?.Jobs.IsEmpty == false)
                ? RenderedJobs.Create(input).Divide(all, live?.Confirmed?.Jobs.Length ?? 0)
                : [];
        if (!jobs.IsEmpty)
        {
            configuration = rest;
            configuration.Add("scrape_config_files", ConfigSequence.FromTexts([JobFiles.Pattern(jobs.Length)]));
        }
        else if (!canDivide && bytes > PrometheusLimits.ConfigurationBytes * PrometheusLimits.WarnedShare)
        {
            notes = notes.Add(
                $"the configuration uses {bytes >> 10} KiB of the {PrometheusLimits.ConfigurationBytes >> 10} KiB limit for Prometheus "
                    + $"{input.Version}. To use any number of monitors, upgrade to {VersionGates.ScrapeConfigFiles.Range}"
            );
        }

        var texts = Enumerable.Range(0, shards).Select(shard => Mark(configuration, shard, input, assets, jobs)).ToImmutableArray();
        var excess = Encoding.UTF8.GetByteCount(texts[0].Text) + assetBytes - PrometheusLimits.ConfigurationBytes;
        if (excess > 0 && LargeMonitors.Choose(excess, assets, rendered.Uses, live?.Confirmed) is { IsEmpty: false } large)
        {
            var smaller = large.Select(one => KeyValuePair.Create(one.Key, new Replacement(one.Value, TooLarge)));
            return await RenderOnceAsync(document, shards, live, former, replaced.AddRange(smaller), cancellationToken);
        }

        var allBytes = texts.Sum(text => (long)text.Text.Length + assetBytes) + jobs.Sum(one => (long)one.Text.Length) + rules.Sum(SizeOf);
        var refusal = RefuseSize(excess, allBytes, shards, canDivide);
        if (refusal is null && fault is { IsUnknown: false } && !promtool.IsOlder(input.Version))
        {
            refusal = $"promtool rejected the configuration: {fault.Text}";
        }

        if (fault is not null && refusal is null)
        {
            notes = notes.Add(
                $"promtool {promtool.Reader(input.Version)} may not recognize all Prometheus {input.Version} settings, so the operator "
                    + $"leaves validation to Prometheus and ignores this promtool error: {fault.Text}"
            );
        }

        if (refusal is not null)
        {
            return Refuse(refusal);
        }

        var files = new PrometheusFiles(texts, rules)
        {
            ShownLater = ShownLater(rendering.Shown, isDivided: !jobs.IsEmpty, input.Spec),
            Jobs = jobs,
            Own = new(input.Spec, rendering.OwnValues),
            Sources = selection.Sources,
        };
        var suspects = SuspectsIn(files, live).Where(one => !replaced.ContainsKey(one.Key)).ToImmutableDictionary();
        return suspects.IsEmpty
            ? new(files, null, selection.All, notes)
            : await RenderOnceAsync(document, shards, live, former, replaced.AddRange(suspects), cancellationToken);

        // Rules are stored in separate files. The operator can therefore update the rules even if it cannot render a configuration from the
        // new or the last known good Prometheus settings.
        RenderedFiles Refuse(string why) =>
            new(null, why, selection.All, notes)
            {
                ForWhatRuns =
                    live?.Confirmed is { } confirmed && confirmed.Rules.Length == rules.Length
                        ? confirmed with
                        {
                            Rules = rules,
                            Sources = selection.Sources,
                        }
                        : null,
            };
    }

    /// <summary>Returns a message that explains which size limit the files exceed, or null if the files are within all limits.</summary>
    /// <param name="excess">The number of bytes by which the configuration exceeds the capacity of a Secret.</param>
    private static string? RefuseSize(long excess, long allBytes, int shards, bool canDivide)
    {
        if (excess > 0)
        {
            var remediation = canDivide
                ? "Reduce the size of the certificates or the largest monitor"
                : "Select fewer monitors or use a newer Prometheus version";
            return "the configuration and its certificates exceed the Secret size limit of "
                + $"{PrometheusLimits.ConfigurationBytes >> 10} KiB. {remediation}";
        }

        if (allBytes > PrometheusLimits.AllFilesBytes)
        {
            return $"the configuration and rule files for {shards} {(shards == 1 ? "shard" : "shards")} exceed the "
                + $"{PrometheusLimits.AllFilesBytes >> 20} MiB that the operator can store for a rollback. Use fewer shards or rules";
        }

        return null;
    }

    /// <summary>Returns the monitors whose current version was rejected by a running Prometheus.</summary>
    private static IEnumerable<KeyValuePair<string, Replacement>> SuspectsIn(PrometheusFiles files, PrometheusLive? live)
    {
        if (live is null || live.Suspects.ByName.IsEmpty)
        {
            return [];
        }

        var former = LastKnownGoodMonitors.FromFiles(live.Confirmed);
        return from monitor in LastKnownGoodMonitors.FromFiles(files).Keys
            let why = live.GetPostponementReason(monitor, ResourceDigests.GetDigests(files)[monitor])
            where why is not null
            select KeyValuePair.Create(monitor, new Replacement(former.GetValueOrDefault(monitor), why));
    }

    private static long SizeOf(MarkedRules rules) => rules.Files.Sum(file => (long)file.Value.Length);

    /// <summary>
    /// Defers rendering of the configuration text that is displayed to users. This is a separate method so that the closure captures only
    /// these three arguments.
    /// </summary>
    private static Lazy<string?> ShownLater(ConfigMapping? tree, bool isDivided, SpecNode spec) =>
        new(() => tree is null ? null : Show(tree, isDivided, spec));

    private static string Show(ConfigMapping tree, bool isDivided, SpecNode spec) =>
        isDivided
            ? JobText.Join(tree.Without("scrape_configs"), (ConfigSequence)tree["scrape_configs"]!, spec)
            : ShardConfiguration.TextOf(tree, 0, spec);

    /// <summary>
    /// Renders the configuration of one shard and embeds the configuration's digest. A shard that is retained only for its data after a
    /// scale-down gets a configuration without scrape jobs.
    /// </summary>
    private static MarkedText Mark(
        ConfigMapping configuration,
        int shard,
        RenderingInput input,
        ImmutableSortedDictionary<string, string> assets,
        ImmutableArray<MarkedJobs> jobs
    )
    {
        var scraping = (int)Math.Max(1, input.Spec["shards"].WholeNumber ?? 1);
        var isKept = shard >= scraping;
        var mapping = ShardConfiguration.ForShard(configuration, shard, input.Spec);
        mapping = isKept ? mapping.Without("scrape_configs").Without("scrape_config_files") : mapping;

        var digest = Digests.Combine([
            ConfigWriter.Write(mapping),
            .. assets.SelectMany(asset => new[] { asset.Key, asset.Value }),
            .. isKept ? [] : jobs.Select(one => one.Digest),
        ]);
        ConfigurationMark.AddTo(mapping, digest, isKept ? 0 : scraping, input.IsAgent);
        return new(digest, ConfigWriter.Write(mapping)) { Assets = assets };
    }

    /// <param name="Former">The last known good version of the monitor, or null if the monitor is skipped.</param>
    private sealed record Replacement(KeptMonitor? Former, string Why);
}
