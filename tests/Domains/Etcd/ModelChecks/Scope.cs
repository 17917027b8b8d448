using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>Limits the states that a model check explores. The complete state space is too large for a single check.</summary>
/// <param name="Largest">The maximum number of members.</param>
/// <param name="Versions">The number of entries from <see cref="World.Versions"/> that commits can request.</param>
/// <param name="Resizing">Whether commits can change the size. If false, the size is always <paramref name="Largest"/>.</param>
/// <param name="Faults">The maximum number of faults before the cluster converges again.</param>
/// <param name="First">The index in <see cref="World.Versions"/> of the initial version.</param>
/// <param name="Foreign">The size of the external cluster to import at the start, or 0 for no import.</param>
internal sealed record Scope(int Largest, int Versions, bool Resizing, int Faults = 1, int First = 0, int Foreign = 0)
{
    /// <summary>The versions that commits can request, from oldest to newest.</summary>
    public ImmutableArray<string> Requested { get; } = World.Versions.Slice(First, Versions);

    /// <summary>If set, the refusal determines the initial state, the commits and the faults.</summary>
    public EtcdRefusal? Refusal { get; init; }
}
