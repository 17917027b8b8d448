using System.Collections.Immutable;

namespace GitOpsOperator.Specs;

/// <summary>
/// Describes the equivalent kinds of another operator. This operator ignores manifests of these kinds, but reports a warning because users
/// might expect the manifests to be applied.
/// </summary>
/// <param name="Project">The common name of the other project.</param>
/// <param name="WayOver">The last clause of the warning, which refers to the migration instructions.</param>
public sealed record RelatedKind(string Group, ImmutableArray<string> Kinds, string Project, string WayOver);
