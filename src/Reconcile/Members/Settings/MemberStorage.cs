using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Members.Settings;

/// <summary>The storage of a member's data.</summary>
[JsonDerivedType(typeof(Persistent), "persistent")]
[JsonDerivedType(typeof(Ephemeral), "ephemeral")]
public abstract record MemberStorage
{
    public string? FindClassName() => (this as Persistent)?.StorageClassName;

    /// <summary>A PVC for each member, which outlives the member's pod.</summary>
    public sealed record Persistent(
        [property: JsonPropertyName("Size")] Quantity Size,
        [property: JsonPropertyName("StorageClassName")] string? StorageClassName
    ) : MemberStorage;

    /// <summary>An emptyDir volume. If the pod is lost, its data is lost too, and the operator replaces the member.</summary>
    public sealed record Ephemeral : MemberStorage;
}
