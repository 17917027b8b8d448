using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>Selects the monitors and rules and runs <see cref="FileAssembly"/>, unless no input has changed since the last pass.</summary>
internal sealed class CachedAssembly(PromtoolCheck promtool, IReferencedObjects? referenced, ISelectableObjects? cluster, TimeProvider time)
{
    private IncompleteResources Incomplete { get; init; } = new(time);

    public CachedAssembly WithReader(IReferencedObjects reader) => new(promtool, reader, cluster, time) { Incomplete = Incomplete };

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
        if (live is null || !live.Suspects.ByName.IsEmpty || Incomplete.HasIncompleteResource(manifest.Key))
        {
            var uncachedResult = await SelectAndRenderAsync(manifest, objects, shards, live, fallback, cancellationToken);
            return uncachedResult.Rendered;
        }

        var cacheInputs = (
            objects,
            shards,
            fallback,
            live.Confirmed?.Digest,
            live.Confirmed?.Sources,
            live.EffectiveVersion,
            PrometheusLayout.GetMounted(live)
        );
        var result = await ResultCache
            .For(manifest)
            .GetOrComputeAsync(
                this,
                cacheInputs,
                () => SelectAndRenderAsync(manifest, objects, shards, live, fallback, cancellationToken),
                cachedResult => IsCurrentAsync(cachedResult, cancellationToken)
            );
        return result.Rendered;
    }

    private async Task<Result> SelectAndRenderAsync(
        PrometheusManifest manifest,
        ObjectSnapshot? objects,
        int shardCount,
        PrometheusLive? live,
        OwnSettings? fallback,
        CancellationToken cancellationToken
    )
    {
        var references = referenced is null ? null : new RecordedReferences(referenced);
        var ledger = new PrometheusLedger(manifest.Key, live?.Confirmed, Incomplete);
        ledger.SelectResources(manifest, objects);

        var fileAssembly = new FileAssembly(promtool, references);
        var rendered = await fileAssembly.RenderAsync(manifest, ledger, shardCount, live, fallback, cancellationToken);
        return new(rendered, references, IsFinal: rendered.Validation is ToolResult.Valid && !ledger.IsProvisional);
    }

    private static async Task<bool> IsCurrentAsync(Result cachedResult, CancellationToken cancellationToken)
    {
        if (!cachedResult.IsFinal)
        {
            return false;
        }

        return cachedResult.References is null || await cachedResult.References.AreUnchangedAsync(cancellationToken);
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
