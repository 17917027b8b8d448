using System.Collections.Immutable;

namespace GitOpsOperator.Operator.Outputs.Viewers;

/// <summary>Somebody who may read the page by a token.</summary>
/// <param name="TokenFile">Has one token a line, of which each fits, so that they can be exchanged. Read at each request.</param>
/// <param name="Repositories">Names of those of which clusters, pull requests and errors are shown. Null: all.</param>
internal sealed record Viewer(string TokenFile, ImmutableArray<string>? Repositories)
{
    /// <summary>The viewer who sees everything, used when no viewers are configured.</summary>
    public static Viewer Everybody { get; } = new("", null);

    public bool SeesAll => Repositories is null;

    public bool Sees(string repository) => Repositories is not { } some || some.Contains(repository);
}
