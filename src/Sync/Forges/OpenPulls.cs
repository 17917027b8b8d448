namespace GitOpsOperator.Sync.Forges;

/// <summary>Collects the open pull requests from the pages of a forge's list.</summary>
public sealed class OpenPulls
{
    /// <summary>Rows of a list that are read; the newest beyond them are not reviewed.</summary>
    public const int MaxRows = 10_000;

    private readonly HashSet<int> _numbers = [];
    private readonly SortedDictionary<int, PullRequest> _pulls = [];

    /// <summary>Whether the list may have more rows than were read.</summary>
    public bool IsCut => _numbers.Count >= MaxRows;

    /// <summary>Returns those that are to be merged into a branch, oldest first.</summary>
    public IReadOnlyList<PullRequest> Into(string target) => [.. _pulls.Values.Where(pull => pull.Target == target)];

    /// <summary>Adds the rows of a page, and returns whether the next one is worth asking for.</summary>
    /// <param name="rows">A row without a pull request cannot be used, and does not end the list.</param>
    internal bool Add(IEnumerable<(int Number, PullRequest? Pull)> rows)
    {
        var before = _numbers.Count;
        foreach (var (number, pull) in rows)
        {
            // Rows move between pages while others are closed.
            _numbers.Add(number);
            if (pull is not null)
            {
                _pulls[number] = pull;
            }
        }

        // A page without anything new is the last as well: a proxy may drop the query.
        return _numbers.Count > before && !IsCut;
    }
}
