namespace GitOpsOperator.Sync.Git;

/// <summary>Validates a configured ref and maps it to the candidate ref names on the remote.</summary>
internal static partial class RefSelector
{
    public static bool IsCommit(string name) => CommitPattern().IsMatch(name);

    public static bool IsValidRef(string name) => IsCommit(name) || NamePattern().IsMatch(name);

    /// <summary>Returns the full ref names to try, in order. A branch takes precedence over a tag with the same short name.</summary>
    public static IReadOnlyList<string> ListCandidateRefs(string name) =>
        name.StartsWith("refs/", StringComparison.Ordinal) ? [name] : [$"refs/heads/{name}", $"refs/tags/{name}"];

    [GeneratedRegex(@"\A[0-9a-f]{40}\z", RegexOptions.CultureInvariant)]
    private static partial Regex CommitPattern();

    // Accepts the names that git check-ref-format allows, except names that could be parsed as a refspec, an option or a quoted string.
    [GeneratedRegex(
        @"\A(?!.*(\.\.|//|\.lock(/|\z)|/\.))[\p{L}\p{N}_][\p{L}\p{M}\p{N}._/+=@#(),!%-]*(?<![./])\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex NamePattern();
}
