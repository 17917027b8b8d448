using System.Collections.Immutable;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>What a Prometheus itself has given to its files. With it they can be made again with other monitors and rules.</summary>
/// <param name="Values">The values of Secrets and ConfigMaps that its own sections of the configuration contain or name.</param>
public sealed record OwnSettings(SpecNode Spec, ImmutableSortedDictionary<string, string> Values)
{
    public bool Equals(OwnSettings? other) => other is not null && Spec == other.Spec && Values.SequenceEqual(other.Values);

    public override int GetHashCode() => Spec.GetHashCode();

    /// <summary>The values may be passwords.</summary>
    public override string ToString() => nameof(OwnSettings);
}
