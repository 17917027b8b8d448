using System.Text.Json.Nodes;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>A field whose live value differs semantically from its declared value.</summary>
/// <param name="Git">The value in Git, or null if the field must not exist.</param>
/// <param name="Live">The live value, or null if the field is absent.</param>
public sealed record FieldDifference(FieldPath Path, JsonNode? Git, JsonNode? Live);
