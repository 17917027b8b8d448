using GitOpsOperator.Sync.Forges.Gitea;
using GitOpsOperator.Sync.Forges.GitHub;
using GitOpsOperator.Sync.Forges.GitLab;

namespace GitOpsOperator.Sync.Forges;

/// <summary>To add a Git provider, create a folder next to <c>GitHub/</c> and add the provider to <c>Kinds</c>.</summary>
public static class ForgeFactory
{
    public static IReadOnlyList<IForgeKind> Kinds { get; } = [new GitHubKind(), new GitLabKind(), new GiteaKind()];

    /// <exception cref="ArgumentException">The Git provider is not supported.</exception>
    public static IForge Open(ForgeOptions options, TimeProvider time) => GetKind(options).Open(options, time);

    /// <summary>Returns a source of app tokens for Git operations, or null if no app is configured.</summary>
    /// <exception cref="ArgumentException">The Git provider is not supported.</exception>
    public static ITokenSource? OpenAppTokens(ForgeOptions options, TimeProvider time) => GetKind(options).OpenAppTokens(options, time);

    private static IForgeKind GetKind(ForgeOptions options) =>
        Kinds.FirstOrDefault(kind => kind.Name == options.Kind)
        ?? throw new ArgumentException(
            $"Unknown Git provider '{options.Kind}'. Supported providers: {string.Join(", ", Kinds.Select(kind => kind.Name))}.",
            nameof(options)
        );
}
