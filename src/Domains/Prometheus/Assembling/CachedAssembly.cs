using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Caching;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>Selects the monitors and rules and runs <see cref="FileAssembly"/>, unless no input has changed since the last pass.</summary>
internal sealed class CachedAssembly(PromtoolCheck promtool, IReferencedObjects? referenced, ISelectableObjects? cluster, TimeProvider time)
{
    private readonly IncompleteResources _incomplete = new(time);

    /// <param name="shards">The number of shards that need a configuration.</param>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    /// <param name="fallback">
    /// The last known good Prometheus settings. If set, rendering uses the Secret and ConfigMap values that were stored with those
    /// settings. If null, the current values are read from Kubernetes.
    /// </param>
    public async Task<RenderedFiles> RenderAsync(
        PrometheusManifest manifest,
        int shards,
        PrometheusLive? live,
        OwnSettings? fallback,
        CancellationToken cancellationToken
    )
    {
        var objects = cluster is null ? null : new ObjectSnapshot(cluster.WatchesObjects, cluster.KnowsNamespaces, cluster.Current);

        // Whether a suspected resource is held back also depends on the state of the pods.
        if (live is not { Suspects.ByName.IsEmpty: true } || _incomplete.HasAny(manifest.Key))
        {
            return (await AssembleAsync()).Rendered;
        }

        var inputs = (
            objects,
            shards,
            fallback,
            live.Confirmed?.Digest,
            live.Confirmed?.Sources,
            live.EffectiveVersion,
            PrometheusLayout.GetMounted(live)
        );
        return (await ResultCache.For(manifest).GetOrComputeAsync(this, inputs, AssembleAsync, IsCurrentAsync)).Rendered;

        async Task<Result> AssembleAsync()
        {
            var references = referenced is null ? null : new RecordedReferences(referenced);
            var ledger = new PrometheusLedger(manifest.Key, live?.Confirmed, _incomplete);
            ledger.SelectResources(manifest, objects);
            var rendered = await new FileAssembly(promtool, references).RenderAsync(
                manifest,
                ledger,
                shards,
                live,
                fallback,
                cancellationToken
            );
            return new(rendered, references, IsFinal: rendered.Validation is ToolResult.Valid && !ledger.IsProvisional);
        }

        async Task<bool> IsCurrentAsync(Result cached) =>
            cached.IsFinal && (cached.References is null || await cached.References.AreUnchangedAsync(cancellationToken));
    }

    private sealed record ObjectSnapshot(bool WatchesObjects, bool KnowsNamespaces, SelectableObjects Current) : ISelectableObjects;

    private sealed record Result(RenderedFiles Rendered, RecordedReferences? References, bool IsFinal)
    {
        public bool Equals(Result? other) =>
            other is not null
            && Rendered.Files == other.Rendered.Files
            && Rendered.Selection.SequenceEqual(other.Rendered.Selection)
            && Rendered.Notes.SequenceEqual(other.Rendered.Notes);

        public override int GetHashCode() => HashCode.Combine(Rendered.Files);
    }
}
