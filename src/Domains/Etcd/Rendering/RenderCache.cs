using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Keeps the results of rendering a cluster's objects from one reconcile pass to the next. Rendering would otherwise be the largest cost of
/// an idle cluster. Each result is stored with all of its inputs, so a change of the manifest or of a live object is never missed.
/// </summary>
internal sealed class RenderCache
{
    /// <summary>The maximum number of cached comparisons. Member indexes are never reused, so old entries must be dropped.</summary>
    private const int MaxComparisons = 64;

    private static readonly ConditionalWeakTable<EtcdDesired, RenderCache> ByDesired = [];

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Kind, int? Index), Comparison> _comparisons = [];

    public EtcdHashes Hashes { get; } = EtcdHashes.Rendered.WithCache();

    /// <summary>Returns the cache of a desired state. The cache is released together with that instance.</summary>
    public static RenderCache For(EtcdDesired desired) => ByDesired.GetOrCreateValue(desired);

    /// <summary>Returns the result of <paramref name="compare"/>, which runs only if an input has changed since the last call.</summary>
    /// <param name="index">The index of the member that the object belongs to, or null for an object of the whole cluster.</param>
    /// <param name="inputs">
    /// Everything besides <paramref name="target"/> that the result depends on, including the live objects. The watch cache never modifies
    /// an object, so a changed object is always a different input.
    /// </param>
    public ImmutableArray<DriftFact> Compare<TInputs>(
        string kind,
        int? index,
        EtcdTarget target,
        TInputs inputs,
        Func<ImmutableArray<DriftFact>> compare
    )
    {
        lock (_lock)
        {
            if (
                _comparisons.TryGetValue((kind, index), out var cached)
                && Equals(cached.Inputs, inputs)
                && cached.Target.HasSameValues(target)
            )
            {
                return cached.Facts;
            }

            if (_comparisons.Count >= MaxComparisons)
            {
                _comparisons.Clear();
            }

            var facts = compare();
            _comparisons[(kind, index)] = new(target, inputs, facts);
            return facts;
        }
    }

    private readonly record struct Comparison(EtcdTarget Target, object? Inputs, ImmutableArray<DriftFact> Facts);
}
