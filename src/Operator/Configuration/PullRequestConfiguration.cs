namespace GitOpsOperator.Operator.Configuration;

/// <summary>Configures how the operator reviews the pull requests of a repository.</summary>
public sealed class PullRequestConfiguration
{
    /// <summary>
    /// The Git provider. Valid values are <c>github</c> (including GitHub Enterprise), <c>gitlab</c> and <c>gitea</c> (including Forgejo).
    /// </summary>
    public string Forge { get; set; } = "github";

    /// <summary>
    /// Base URL of the Git provider's API, such as <c>https://api.github.com/</c>. If empty, it is derived from the repository's URL.
    /// </summary>
    public string Api { get; set; } = "";

    /// <summary>
    /// Name of the repository at the Git provider, as <c>OWNER/NAME</c>. On GitLab, include all groups, as in <c>GROUP/SUBGROUP/NAME</c>.
    /// If empty, the name is derived from the repository's URL.
    /// </summary>
    public string Repository { get; set; } = "";

    /// <summary>
    /// Path to a file that contains an API token. The token needs permission to read pull requests and to write comments and commit
    /// statuses. The file is read again on each use. If empty, the repository's <c>tokenFile</c> is used.
    /// </summary>
    public string TokenFile { get; set; } = "";

    /// <summary>The GitHub App to authenticate as. If omitted, the operator authenticates with the token.</summary>
    public ForgeAppConfiguration? App { get; set; }

    /// <summary>
    /// Login of the account that posts the operator's comments. If empty, the operator queries the Git provider for the login.
    /// </summary>
    public string Login { get; set; } = "";

    /// <summary>
    /// Authors whose pull requests are planned against the live clusters. If empty, every user who can push a branch to the repository is
    /// trusted. Pull requests from forks are never planned against the live clusters.
    /// </summary>
    public IList<string> TrustedAuthors { get; set; } = [];

    /// <summary>
    /// Rules that limit which verdicts pass the check. The first rule that matches the pull request's author applies. If no rule matches,
    /// the check passes for every change that can be completed. For a bot, <c>outage</c>, <c>atRisk</c> and <c>cannotBeUndone</c> pass only
    /// if a rule names the bot.
    /// </summary>
    public IList<VerdictRuleConfiguration> PassingVerdicts { get; set; } = [];

    /// <summary>Whether the operator sets a status on each applied commit, and posts a new comment if a rollout fails.</summary>
    public bool ReportRollouts { get; set; } = true;

    /// <summary>
    /// How often the operator polls for open pull requests. A poll that finds no changes does not count against GitHub's rate limit.
    /// </summary>
    public TimeSpan Interval { get; set; } = TimeSpan.FromSeconds(30);
}

/// <summary>Lists the verdicts that pass the check for some authors.</summary>
public sealed class VerdictRuleConfiguration
{
    /// <summary>The logins to which the rule applies. If empty, the rule applies to all authors.</summary>
    public IList<string> Authors { get; set; } = [];

    /// <summary>
    /// Any of <c>safe</c>, <c>reportOnly</c>, <c>suspended</c>, <c>stopsManaging</c>, <c>outage</c>, <c>atRisk</c>,
    /// <c>cannotBeUndone</c> and <c>partlyChecked</c>. The verdict <c>noChanges</c> passes even if it is not listed.
    /// </summary>
    public IList<string> Verdicts { get; set; } = [];
}

/// <summary>Identifies an installation of a GitHub App. The App needs write permission for pull requests and commit statuses.</summary>
public sealed class ForgeAppConfiguration
{
    /// <summary>The App ID or the App's client ID.</summary>
    public string Id { get; set; } = "";

    /// <summary>The installation ID, which appears in the URL of the installation's settings page.</summary>
    public long Installation { get; set; }

    /// <summary>Path to the App's private key, in PEM format.</summary>
    public string PrivateKeyFile { get; set; } = "";

    /// <summary>
    /// Whether the operator also uses the App to fetch the repository and push the status branch, instead of a <c>tokenFile</c>. This
    /// requires an HTTPS <c>url</c>. The App needs write permission for contents, or read permission if <c>writeBack</c> is false.
    /// </summary>
    public bool UseForGit { get; set; }
}
