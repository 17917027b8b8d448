using System.Runtime.CompilerServices;

namespace GitOpsOperator.TestKit.GitHub;

/// <summary>
/// Marks a test that validates API calls against GitHub's OpenAPI description. If the description is not available, the test is reported as
/// skipped.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class GitHubFactAttribute : FactAttribute
{
    public GitHubFactAttribute([CallerFilePath] string? file = null, [CallerLineNumber] int line = -1)
        : base(file, line) => Skip = PublishedDescription.Exists ? null : PublishedDescription.Skipped;
}
