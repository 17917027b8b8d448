using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <param name="Repository">The repository's name in the configuration.</param>
/// <param name="Branch">The short name of the tracked branch. Pull requests that target other branches are ignored.</param>
/// <param name="TrustedAuthors">
/// The authors whose pull requests are planned against live state. If the list is empty, every user who can push a branch to the repository
/// is trusted.
/// </param>
internal sealed record PullRequestSettings(string OperatorId, string Repository, string Branch, ImmutableArray<string> TrustedAuthors)
{
    /// <summary>The links to the repository's web pages, or null if they cannot be derived from its URL.</summary>
    public ForgeLinks? Links { get; init; }

    /// <summary>The public URL of the web UI, or null if it is not configured.</summary>
    public string? PageUrl { get; init; }

    /// <summary>The first rule that matches a pull request's author applies.</summary>
    public ImmutableArray<VerdictRule> VerdictRules { get; init; } = [];

    /// <summary>Unique per operator and repository, so that statuses do not overwrite each other.</summary>
    public string Environment => $"{OperatorId}/{Repository}";

    /// <summary>The name of a pull request's commit status.</summary>
    public string StatusContext => $"gitops-operator/{Environment}";

    /// <summary>The name of an applied commit's status. It must not match a required check such as <c>gitops-operator/*</c>.</summary>
    public string RolloutContext => $"gitops-rollout/{Environment}";

    public ReviewOptions CreateReviewOptions(PullRequest pull, string? offlineReason, RetryWindow retries) =>
        new(Environment, offlineReason, VerdictRule.FindPassingVerdicts(VerdictRules, pull.Author, pull.IsFromBot)) { Retries = retries };

    /// <summary>
    /// Returns the reason why a pull request must not be planned against the live clusters, or null if the pull request is trusted.
    /// </summary>
    public string? FindUntrustedReason(PullRequest pull)
    {
        if (pull.FromFork)
        {
            return "the pull request is from a fork, so its author might not have write access to this repository";
        }

        return TrustedAuthors.Length > 0 && !TrustedAuthors.Contains(pull.Author, StringComparer.OrdinalIgnoreCase)
            ? "the author is not listed as a trusted author in the operator's configuration"
            : null;
    }
}
