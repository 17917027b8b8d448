namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// Describes kinds that another operator defines for the same purpose as one of this operator's kinds. This operator ignores manifests of
/// the other operator's kinds. It reports a warning, because users might expect the manifests to be applied.
/// </summary>
/// <param name="MigrationHint">The end of the warning message, which refers the user to the migration instructions.</param>
public sealed record RelatedKind(string Group, ImmutableArray<string> Kinds, string Project, string MigrationHint);
