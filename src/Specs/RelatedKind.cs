using System.Collections.Immutable;

namespace GitOpsOperator.Specs;

/// <summary>
/// Describes the equivalent kinds of another operator. This operator ignores them, but warns users who might expect them to be applied.
/// </summary>
/// <param name="Project">The common name of the other project.</param>
/// <param name="WayOver">A clause that refers to the migration instructions. It ends the warning.</param>
public sealed record RelatedKind(string Group, ImmutableArray<string> Kinds, string Project, string WayOver);
