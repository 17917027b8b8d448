using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests.Merges;

/// <summary>
/// Finds the commit that a fast-forward added to the target branch. After an automatic rebase or a merge train, GitLab reports only the
/// commit from before the rebase, but it lists the merge requests of each commit.
/// </summary>
internal sealed class RebasedMerges(IForge forge, GitMirror mirror)
{
    private const int MaxSearchedCommits = 30;

    private Dictionary<string, List<int>> _pullNumbersByCommit = [];
    private HashSet<int> _knownPulls = [];

    /// <summary>Returns the pull requests with their real merge commits. One whose commit is not on the branch is unchanged.</summary>
    public async Task<List<PullRequest>> LocateAsync(List<PullRequest> pulls, string tip, CancellationToken cancellationToken)
    {
        var commits = pulls.Exists(pull => pull.MayBeRebased) ? ListRecentCommits(tip) : [];

        // An empty answer may be older than the provider's record of a new merge.
        var hasNewPull = pulls.Exists(pull => !_knownPulls.Contains(pull.Number));
        _knownPulls = [.. pulls.Select(pull => pull.Number)];
        _pullNumbersByCommit = _pullNumbersByCommit
            .Where(entry => commits.Contains(entry.Key) && (entry.Value.Count > 0 || !hasNewPull))
            .ToDictionary();
        List<PullRequest> locatedPulls = [];
        foreach (var pull in pulls)
        {
            var isAsReported = !pull.MayBeRebased || mirror.RevisionContainsCommit(tip, pull.MergeCommit!);
            var commit = isAsReported ? pull.MergeCommit : await FindNewestCommitAsync(pull.Number, commits, cancellationToken);
            locatedPulls.Add(commit is null ? pull : pull with { MergeCommit = commit, MayBeRebased = false });
        }

        return locatedPulls;
    }

    private async Task<string?> FindNewestCommitAsync(int number, List<string> commits, CancellationToken cancellationToken)
    {
        foreach (var commit in commits)
        {
            var numbers = _pullNumbersByCommit.GetValueOrDefault(commit) ?? await forge.ListPullNumbersAsync(commit, cancellationToken);
            _pullNumbersByCommit[commit] = numbers;
            if (numbers.Contains(number))
            {
                return commit;
            }
        }

        return null;
    }

    private List<string> ListRecentCommits(string tip)
    {
        List<string> commits = [tip];
        while (commits.Count < MaxSearchedCommits && mirror.FindParent(commits[^1]) is { } parent)
        {
            commits.Add(parent);
        }

        return commits;
    }
}
