using GitOpsOperator.Domains.Prometheus.Assembling;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Drifts;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Domains.Prometheus;

/// <summary>Reads the live state of a Prometheus, renders its configuration and rules from Git, and detects drift.</summary>
internal sealed class PrometheusObservation(
    PrometheusObserver observer,
    PrometheusAssembly assembly,
    PrometheusDriftDetection detection,
    KubernetesView view,
    ClusterObjects objects
)
{
    /// <summary>
    /// Starts watching the Kubernetes resources that a Prometheus can select. Dispose the returned object to stop the watch.
    /// </summary>
    public IDisposable WatchReferences(PrometheusDocument document) => objects.Watch(document.TakesFromCluster);

    public async Task<PrometheusLive> ObserveAsync(PrometheusDesired desired, CancellationToken cancellationToken)
    {
        using var hold = objects.Watch(desired.Document.TakesFromCluster);
        var live = await observer.ObserveAsync(desired, cancellationToken);
        desired = desired.For(live);
        await objects.WaitFreshAsync(desired.Document.TakesFromCluster, cancellationToken);

        // After a scale-down, removed shards may be retained for their data. Such shards need a configuration without scrape jobs.
        var shards = Math.Max(desired.Shards, live.Shards.Select(shard => shard.Index + 1).DefaultIfEmpty(0).Max());
        var rendered = live with { Rendered = await assembly.RenderAsync(desired.Document, shards, live, cancellationToken) };
        rendered = ProcessOutput.Mask(rendered, view, desired);
        return rendered with { Drifts = detection.DetectDrift(desired, rendered) };
    }
}
