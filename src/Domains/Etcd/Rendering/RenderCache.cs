using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Caching;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Keeps a cluster's hashes and drift comparisons. Rendering would otherwise be the largest cost of an idle cluster.</summary>
internal sealed class RenderCache(ResultCache cache)
{
    public EtcdHashes Hashes => EtcdHashes.Rendered.WithCache(cache);

    public static RenderCache For(EtcdDesired desired) => new(ResultCache.For(desired));

    /// <param name="index">The index of the member that the object belongs to, or null for an object of the whole cluster.</param>
    /// <param name="inputs">Everything besides <paramref name="target"/> that the result depends on, including the live objects.</param>
    public ImmutableArray<DriftFact> Compare<TInputs>(
        string kind,
        int? index,
        EtcdTarget target,
        TInputs inputs,
        Func<ImmutableArray<DriftFact>> compare
    ) => cache.GetOrCompute((kind, index), (inputs, new TargetValues(target)), compare);

    private sealed record TargetValues(EtcdTarget Target)
    {
        public bool Equals(TargetValues? other) => other is not null && Target.HasSameValues(other.Target);

        public override int GetHashCode() => Target.Cluster.GetHashCode();
    }
}
