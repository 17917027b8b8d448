using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Keeps a cluster's hashes. Rendering would otherwise be the largest cost of an idle cluster.</summary>
internal sealed class RenderCache(ResultCache cache)
{
    public EtcdHashes Hashes => EtcdHashes.Rendered.WithCache(cache);

    public static RenderCache For(EtcdDesired desired) => new(ResultCache.For(desired));
}

/// <summary>Makes a target usable as the input of a cached result. Each observation creates new collections.</summary>
internal sealed record TargetValues(EtcdTarget Target)
{
    public bool Equals(TargetValues? other) => other is not null && Target.HasSameValues(other.Target);

    public override int GetHashCode() => Target.Cluster.GetHashCode();
}
