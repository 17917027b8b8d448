namespace GitOpsOperator.Sync.Forges;

/// <summary>Recognizes the pull requests of bots, which may be merged without any person reading the plan.</summary>
public static partial class Bots
{
    /// <param name="branch">The short name of the source branch. It also reveals a bot that uses an ordinary account.</param>
    public static bool IsBot(string? login, string? branch) =>
        BotLoginRegex().IsMatch(login ?? "") || branch?.Split('/') is ["renovate" or "dependabot", _, ..];

    /// <summary>
    /// Matches GitHub Apps, GitLab's access tokens and service accounts, and the Actions users of Gitea and Forgejo. The pull requests of
    /// GitLab, Gitea and Forgejo do not report the type of their author.
    /// </summary>
    [GeneratedRegex(@"\[bot\]$|^(project|group)_\d+_bot|^service_account_|^(gitea|forgejo)-actions$")]
    private static partial Regex BotLoginRegex();
}
