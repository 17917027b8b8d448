namespace GitOpsOperator.Drift.Comparison.Adoption;

/// <summary>A pod that already runs a pending template. It gets that template's hashes instead of a restart.</summary>
/// <param name="SpecHash">Null if the domain's templates do not have this annotation.</param>
/// <param name="DesiredHash">Null if the domain's templates do not have this annotation.</param>
public sealed record MatchingPod(string Name, string Uid, string? SpecHash, string? DesiredHash);
