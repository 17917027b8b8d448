namespace GitOpsOperator.Reconcile.Plans.Text;

/// <summary>The diff of one section of a configuration file.</summary>
/// <param name="Lines">
/// The lines of a unified diff, without secrets. Each line starts with <c>+</c>, <c>-</c>, a space or <c>@@</c>.
/// </param>
public sealed record TextDiff(string Title, ImmutableArray<string> Lines);
