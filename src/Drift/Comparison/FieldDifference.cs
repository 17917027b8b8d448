namespace GitOpsOperator.Drift.Comparison;

/// <summary>A field whose live value differs semantically from its declared value.</summary>
/// <param name="Git">The value in Git, or null if the field must not exist.</param>
/// <param name="Live">The live value, or null if the field is absent.</param>
public sealed record FieldDifference(FieldPath Path, JsonNode? Git, JsonNode? Live);

/// <summary>A field that another field manager has set and that Git does not declare.</summary>
public readonly record struct ForeignField(FieldPath Path, JsonNode Live, FieldActor Actor);

/// <summary>A difference, together with its cause and the operator's action.</summary>
internal readonly record struct ClassifiedDifference(FieldDifference Difference, DriftFact Fact);
