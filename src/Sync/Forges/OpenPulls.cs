namespace GitOpsOperator.Sync.Forges;

public sealed class OpenPulls
{
    /// <summary>The maximum number of open pull requests to read. If more are open, the newest are not reviewed.</summary>
    public const int MaxRows = 10_000;

    private readonly HashSet<int> _seenPullNumbers = [];
    private readonly SortedDictionary<int, PullRequest> _pullsByNumber = [];

    /// <summary>True if reading stopped at <c>MaxRows</c>, so more pull requests may be open.</summary>
    public bool IsTruncated => _seenPullNumbers.Count >= MaxRows;

    public bool HasUnreadableRows => _seenPullNumbers.Count > _pullsByNumber.Count;

    /// <summary>Returns the pull requests that target a branch, oldest first.</summary>
    public IReadOnlyList<PullRequest> ListByTarget(string target) => [.. _pullsByNumber.Values.Where(pull => pull.Target == target)];

    /// <summary>Adds the pull requests from one page. Returns true if the caller should request the next page.</summary>
    /// <param name="rows">The rows of the page. A row with a null pull request is skipped but does not stop the pagination.</param>
    internal bool AddPageAndCheckForMore(IEnumerable<(int Number, PullRequest? Pull)> rows)
    {
        var countBefore = _seenPullNumbers.Count;
        foreach (var (number, pull) in rows)
        {
            // A row can appear twice, because rows shift between pages when other pull requests are closed.
            _seenPullNumbers.Add(number);
            if (pull is not null)
            {
                _pullsByNumber[number] = pull;
            }
        }

        // Also stop if a page has no new rows. A proxy that drops the query string would otherwise return the first page forever.
        var hasNewRows = _seenPullNumbers.Count > countBefore;
        return hasNewRows && !IsTruncated;
    }
}
