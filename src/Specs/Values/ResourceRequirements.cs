using System.Text.Json.Serialization;

namespace GitOpsOperator.Specs.Values;

/// <summary>The requests and limits of a container, keyed by resource name, such as <c>cpu</c> or <c>memory</c>.</summary>
public sealed record ResourceRequirements(
    [property: JsonPropertyName("Requests")] ImmutableSortedDictionary<string, Quantity> Requests,
    [property: JsonPropertyName("Limits")] ImmutableSortedDictionary<string, Quantity> Limits
)
{
    public static readonly ResourceRequirements None = new(
        ImmutableSortedDictionary<string, Quantity>.Empty,
        ImmutableSortedDictionary<string, Quantity>.Empty
    );

    // Immutable dictionaries compare by reference, but specs with the same content must be equal.
    public bool Equals(ResourceRequirements? other) =>
        ReferenceEquals(this, other) || (other is not null && Requests.SequenceEqual(other.Requests) && Limits.SequenceEqual(other.Limits));

    public override int GetHashCode() => HashCode.Combine(Requests.Count, Limits.Count);
}
