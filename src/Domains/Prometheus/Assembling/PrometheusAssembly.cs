using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Servers.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Makes the files of a Prometheus in each form that may have to be loaded: as git says, for the pods that run while a change of them
/// waits, and with its former settings while the new ones are refused.
/// </summary>
/// <param name="referenced">Null where there is no cluster to look into: then every value that is named counts as there.</param>
/// <param name="cluster">Monitors, rules and namespaces' labels beside git; null where there is no cluster to look into.</param>
/// <param name="time">By which monitors stay for some minutes whose Secrets are missing.</param>
public sealed class PrometheusAssembly(
    PromtoolCheck promtool,
    IReferencedObjects? referenced,
    ISelectableObjects? cluster = null,
    TimeProvider? time = null
)
{
    private readonly FileAssembly _files = new(promtool, referenced, cluster, time ?? TimeProvider.System);

    public Task<RenderedFiles> RenderAsync(PrometheusDocument document, int shards, CancellationToken cancellationToken) =>
        RenderAsync(document, shards, live: null, cancellationToken);

    /// <param name="shards">How many are to have a configuration: those that scrape and those that are only kept.</param>
    /// <param name="live">What there is of it; null where nobody looked.</param>
    public async Task<RenderedFiles> RenderAsync(
        PrometheusDocument document,
        int shards,
        PrometheusLive? live,
        CancellationToken cancellationToken
    )
    {
        var rendered = await _files.RenderAsync(document, shards, live, former: null, cancellationToken);
        if (live is null)
        {
            return rendered;
        }

        if (rendered.Files is not { } desired)
        {
            return await FallbackAsync(document, live, cancellationToken) is { } former
                ? former with
                {
                    Files = null,
                    Refusal = rendered.Refusal,
                    ForWhatRuns = former.Files,
                    Fallback = former.Files,
                }
                : rendered;
        }

        var running = await ForWhatRunsAsync(desired, document, shards, live, cancellationToken);
        var isOwnSuspect = live.HasRefusal && live.Confirmed?.Own != desired.Own;
        return rendered with
        {
            ForWhatRuns = running?.Digest == desired.Digest ? null : running,
            Fallback = isOwnSuspect ? (await FallbackAsync(document, live, cancellationToken))?.Files : null,
        };
    }

    /// <summary>Returns null where there is no configuration for what runs.</summary>
    /// <param name="desired">For the document as it is.</param>
    private async Task<PrometheusFiles?> ForWhatRunsAsync(
        PrometheusFiles desired,
        PrometheusDocument document,
        int shards,
        PrometheusLive live,
        CancellationToken cancellationToken
    )
    {
        var files = RunningSpec.Find(document.Prometheus.Spec, live) is { } spec
            ? (await _files.RenderAsync(WithSpec(document, spec), shards, live, former: null, cancellationToken)).Files
            : desired;
        if (files is null)
        {
            return null;
        }

        var mounted = PrometheusLayout.Mounted(live);
        if (files.Jobs.Length > mounted.JobSecrets && live.Confirmed is { Shards: [{ ScrapingShards: > 0 }, ..] } confirmed)
        {
            // Jobs wait for pods that have room for them, and rules do not.
            files = confirmed with
            {
                Rules = [.. files.Rules.Take(confirmed.Rules.Length)],
                Sources = files.Sources,
            };
        }

        return WithMountedRules(files, mounted).WithNewShardsOf(desired);
    }

    /// <summary>Returns git's monitors and rules with the settings that were last at work. Null where pods cannot get such files.</summary>
    private async Task<RenderedFiles?> FallbackAsync(PrometheusDocument document, PrometheusLive live, CancellationToken cancellationToken)
    {
        if (live.Confirmed is not { Own: { } own } confirmed)
        {
            return null;
        }

        var former = Selectors.CopyFromGit(own.Spec, document.Prometheus.Spec, MonitorSelection.Prefixes, MonitorSelection.Restrictions);
        var spec = RunningSpec.Find(former, live) ?? former;
        var rendered = await _files.RenderAsync(WithSpec(document, spec), confirmed.Shards.Length, live, own, cancellationToken);
        var mounted = PrometheusLayout.Mounted(live);
        return rendered.Files is { } files && files.Jobs.Length <= mounted.JobSecrets
            ? rendered with
            {
                Files = WithMountedRules(files, mounted),
            }
            : null;
    }

    /// <summary>Rules in further ConfigMaps wait for pods that mount those. All others are loaded at once.</summary>
    private static PrometheusFiles WithMountedRules(PrometheusFiles files, FileLayout mounted) =>
        files.Rules.Length > mounted.RuleMaps ? files with { Rules = files.Rules[..mounted.RuleMaps] } : files;

    private static PrometheusDocument WithSpec(PrometheusDocument document, SpecNode spec) =>
        document with
        {
            Prometheus = document.Prometheus with { Spec = spec },
        };
}
