using GitOpsOperator.Domains.Prometheus.Assembling;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Drifts;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Domains.Prometheus;

/// <summary>Performs a complete observation. It reads the live state, renders the files from Git and detects drift.</summary>
internal sealed class PrometheusObservation(
    PrometheusObserver observer,
    PrometheusAssembly assembly,
    PrometheusDriftDetection detection,
    KubernetesView view,
    ClusterObjects objects
)
{
    /// <summary>Watches the cluster resources that a Prometheus can select until the returned object is disposed.</summary>
    public IDisposable WatchReferences(PrometheusDocument document) => objects.Watch(document.TakesFromCluster);

    public async Task<PrometheusLive> ObserveAsync(PrometheusDesired desired, CancellationToken cancellationToken)
    {
        using var hold = objects.Watch(desired.Document.TakesFromCluster);
        var live = await observer.ObserveAsync(desired, cancellationToken);
        desired = desired.For(live);
        await objects.WaitFreshAsync(desired.Document.TakesFromCluster, cancellationToken);

        // Removed shards are retained, so they need a configuration without scrape jobs.
        var shards = Math.Max(desired.Shards, live.Shards.Select(shard => shard.Index + 1).DefaultIfEmpty(0).Max());
        var rendered = live with { Rendered = await assembly.RenderAsync(desired.Document, shards, live, cancellationToken) };
        rendered = ProcessOutput.Mask(rendered, view, desired);
        return rendered with { Drifts = detection.DetectDrift(desired, rendered) };
    }
}
