using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>The state of data loss approvals, which the operator stores in Kubernetes.</summary>
/// <param name="UsedCount">
/// The number of approvals that the cluster has already used. Every approval digest includes this number, so an approval cannot be reused.
/// </param>
/// <param name="Effects">The names of the approved data losses. Empty if no approval is active.</param>
public sealed record ApprovalLive(
    [property: JsonPropertyName("Used")] int UsedCount,
    [property: JsonPropertyName("Effects")] ImmutableArray<string> Effects
)
{
    public const string Annotation = "gitops-operator.dev/approval";

    public static readonly ApprovalLive None = new(0, []);

    [JsonPropertyName("InForce")]
    public bool IsActive => !Effects.IsEmpty;

    /// <summary>The types of the checks that report unsaved data, or null. A new operator needs time to see them fail.</summary>
    [JsonPropertyName("Unsaved")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ValueList<string>? UnsavedChecks { get; init; }

    /// <summary>Parses the annotation. A missing or invalid value means that no change is approved.</summary>
    public static ApprovalLive Parse(string? text) =>
        StoredJson.TryDeserialize<ApprovalLive>(text) is { Effects.IsDefault: false } approval ? approval : None;

    public string Serialize() => JsonSerializer.Serialize(this);

    public bool Equals(ApprovalLive? other) =>
        other is not null && UsedCount == other.UsedCount && Effects.SequenceEqual(other.Effects) && UnsavedChecks == other.UnsavedChecks;

    public override int GetHashCode() => HashCode.Combine(UsedCount, Effects.Length);
}
