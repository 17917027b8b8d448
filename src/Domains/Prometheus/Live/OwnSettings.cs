namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// The settings of the Prometheus resource from which a configuration was rendered. With these settings, the operator can render the
/// configuration again for different monitors and rules.
/// </summary>
/// <param name="Values">The Secret and ConfigMap values that the Prometheus resource itself refers to.</param>
public sealed record OwnSettings(SpecNode Spec, ImmutableSortedDictionary<string, string> Values)
{
    public bool Equals(OwnSettings? other) => other is not null && Spec == other.Spec && Values.SequenceEqual(other.Values);

    public override int GetHashCode() => Spec.GetHashCode();

    /// <summary>Returns only the type name, because the values may contain passwords.</summary>
    public override string ToString() => nameof(OwnSettings);
}
