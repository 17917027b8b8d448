using System.Runtime.CompilerServices;

namespace GitOpsOperator.TestKit.GitHub;

/// <summary>The equivalent of <see cref="GitHubFactAttribute"/> for theories.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class GitHubTheoryAttribute : TheoryAttribute
{
    public GitHubTheoryAttribute([CallerFilePath] string? file = null, [CallerLineNumber] int line = -1)
        : base(file, line) => Skip = PublishedDescription.Exists ? null : PublishedDescription.Skipped;
}
