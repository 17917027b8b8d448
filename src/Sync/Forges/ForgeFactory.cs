using GitOpsOperator.Sync.Forges.Gitea;
using GitOpsOperator.Sync.Forges.GitHub;
using GitOpsOperator.Sync.Forges.GitLab;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Sync.Forges;

/// <summary>The forges that are known. A further one is a folder beside <c>GitHub/</c> and a line here.</summary>
public static class ForgeFactory
{
    public static IReadOnlyList<IForgeKind> Kinds { get; } = [new GitHubKind(), new GitLabKind(), new GiteaKind()];

    /// <exception cref="ArgumentException">No such kind of forge.</exception>
    public static IForge Open(ForgeOptions options, TimeProvider time) => KindOf(options).Open(options, time);

    /// <summary>Returns the tokens of the app in the options, for the git server; null where there is no app.</summary>
    /// <exception cref="ArgumentException">No such kind of forge.</exception>
    public static ITokenSource? OpenAppTokens(ForgeOptions options, TimeProvider time) => KindOf(options).OpenAppTokens(options, time);

    private static IForgeKind KindOf(ForgeOptions options) =>
        Kinds.FirstOrDefault(kind => kind.Name == options.Kind)
        ?? throw new ArgumentException(
            $"'{options.Kind}' is no forge that is known here; known: {string.Join(", ", Kinds.Select(kind => kind.Name))}.",
            nameof(options)
        );
}
