using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Spec;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Builds up to three variants of the configuration and rule files of a Prometheus. The first variant matches the manifests in Git. The
/// second variant is compatible with the running pods and is used until the pods are updated. The third variant is based on the last known
/// good Prometheus settings and is used if the new settings are rejected.
/// </summary>
/// <param name="referenced">
/// Reads Secrets and ConfigMaps. Null if no Kubernetes cluster is available, in which case every referenced value is assumed to exist.
/// </param>
/// <param name="cluster">The monitors, rules and namespace labels in the Kubernetes cluster. Null if no cluster is available.</param>
/// <param name="time">The clock that measures the grace period of monitors whose Secrets are missing.</param>
public sealed class PrometheusAssembly(
    PromtoolCheck promtool,
    IReferencedObjects? referenced,
    ISelectableObjects? cluster = null,
    TimeProvider? time = null
)
{
    private CachedAssembly Cached { get; init; } = new(promtool, referenced, cluster, time ?? TimeProvider.System);

    /// <summary>Returns an assembly that reads Secrets and ConfigMaps from the reader, and shares the grace periods of this one.</summary>
    public PrometheusAssembly WithReader(IReferencedObjects reader) =>
        reader == referenced ? this : new(promtool, reader, cluster, time) { Cached = Cached.WithReader(reader) };

    public Task<RenderedFiles> RenderAsync(PrometheusManifest manifest, int shardCount, CancellationToken cancellationToken) =>
        RenderAsync(manifest, shardCount, live: null, cancellationToken);

    /// <param name="shardCount">The number of shards that need a configuration, including retained shards that no longer scrape.</param>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    public async Task<RenderedFiles> RenderAsync(
        PrometheusManifest manifest,
        int shardCount,
        PrometheusLive? live,
        CancellationToken cancellationToken
    )
    {
        var rendered = await Cached.RenderAsync(manifest, shardCount, live, fallback: null, cancellationToken);
        if (live is null)
        {
            return rendered;
        }

        if (rendered.Files is not { } desiredFiles)
        {
            var fallback = await RenderFallbackAsync(manifest, live, cancellationToken);
            return fallback is null ? rendered : CombineRefusalWithFallback(rendered.Refusal, fallback);
        }

        var compatibleFiles = await RenderForRunningPodsAsync(desiredFiles, manifest, shardCount, live, cancellationToken);
        var areSettingsSuspect = live.HasRefusal && live.Confirmed?.Settings != desiredFiles.Settings;
        var lastKnownGoodRendering = areSettingsSuspect ? await RenderFallbackAsync(manifest, live, cancellationToken) : null;
        return rendered with
        {
            ForRunningPods = compatibleFiles?.Digest == desiredFiles.Digest ? null : compatibleFiles,
            Fallback = lastKnownGoodRendering?.Files,
        };
    }

    private static RenderedFiles CombineRefusalWithFallback(string? refusal, RenderedFiles fallback) =>
        fallback with
        {
            Files = null,
            Refusal = refusal,
            ForRunningPods = fallback.Files,
            Fallback = fallback.Files,
        };

    /// <summary>Returns configuration and rule files that the running pods can load, or null if no such files can be rendered.</summary>
    /// <param name="desiredFiles">The files that were rendered from the unmodified manifest in Git.</param>
    private async Task<PrometheusFiles?> RenderForRunningPodsAsync(
        PrometheusFiles desiredFiles,
        PrometheusManifest manifest,
        int shardCount,
        PrometheusLive live,
        CancellationToken cancellationToken
    )
    {
        var files = RunningSpec.DeriveForRunningPods(manifest.Prometheus.Spec, manifest, live) is { } spec
            ? (await Cached.RenderAsync(WithSpec(manifest, spec), shardCount, live, fallback: null, cancellationToken)).Files
            : desiredFiles;
        if (files is null)
        {
            return null;
        }

        var layout = PrometheusLayout.GetMounted(live);
        var loadableFiles = KeepConfirmedJobsIfSecretsAreMissing(files, layout, live);
        return WithMountedRules(loadableFiles, layout).WithNewShardsFrom(desiredFiles);
    }

    private static PrometheusFiles KeepConfirmedJobsIfSecretsAreMissing(PrometheusFiles files, FileLayout layout, PrometheusLive live)
    {
        var needsMoreJobSecrets = files.Jobs.Length > layout.JobSecrets;
        if (needsMoreJobSecrets && live.Confirmed is { } confirmed && HasScrapingShards(confirmed))
        {
            // The running pods do not mount all Secrets that the new scrape jobs need. Keep the current jobs until the pods are replaced,
            // but update the rules now.
            return confirmed with { Rules = [.. files.Rules.Take(confirmed.Rules.Length)], Sources = files.Sources };
        }

        return files;
    }

    private static bool HasScrapingShards(PrometheusFiles files) => files.Shards is [{ ScrapingShards: > 0 }, ..];

    /// <summary>
    /// Renders the monitors and rules from Git with the last known good Prometheus settings. Returns null if those settings are unknown or
    /// if rendering fails. Also returns null if the scrape jobs need more Secrets than the pods mount.
    /// </summary>
    private async Task<RenderedFiles?> RenderFallbackAsync(
        PrometheusManifest manifest,
        PrometheusLive live,
        CancellationToken cancellationToken
    )
    {
        if (live.Confirmed is not { Settings: { } settings } confirmed)
        {
            return null;
        }

        var fallbackSpec = Selectors.CopyFromGit(
            settings.Spec,
            manifest.Prometheus.Spec,
            MonitorSelection.Prefixes,
            MonitorSelection.Restrictions
        );
        var spec = RunningSpec.DeriveForRunningPods(fallbackSpec, manifest, live) ?? fallbackSpec;
        var rendered = await Cached.RenderAsync(WithSpec(manifest, spec), confirmed.Shards.Length, live, settings, cancellationToken);
        var layout = PrometheusLayout.GetMounted(live);
        if (rendered.Files is not { } files || files.Jobs.Length > layout.JobSecrets)
        {
            return null;
        }

        return rendered with
        {
            Files = WithMountedRules(files, layout),
        };
    }

    /// <summary>Omits the rule ConfigMaps that the running pods do not mount yet. The remaining rules can be loaded immediately.</summary>
    private static PrometheusFiles WithMountedRules(PrometheusFiles files, FileLayout layout) =>
        files.Rules.Length > layout.RuleMaps ? files with { Rules = files.Rules[..layout.RuleMaps] } : files;

    private static PrometheusManifest WithSpec(PrometheusManifest manifest, SpecNode spec) =>
        manifest with
        {
            Prometheus = manifest.Prometheus with { Spec = spec },
        };
}
