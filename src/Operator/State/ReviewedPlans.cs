using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// Stores the plans that the operator posted on a repository's open and recently merged pull requests. After a merge, the operator compares
/// the actual plan with the posted plan. Plans are matched by manifest content rather than commit ID, because a squash or rebase merge
/// changes the ID.
/// </summary>
internal sealed class ReviewedPlans
{
    private readonly Dictionary<(int Number, bool IsQueued), ImmutableArray<(ClusterManifest Document, ReviewedPlan Plan)>> _plans = [];
    private readonly Lock _lock = new();

    /// <param name="isQueued">True for the plans of its merge queue entry, which include the entries ahead of it.</param>
    public void Set(int number, ImmutableArray<(ClusterManifest Document, ReviewedPlan Plan)> plans, bool isQueued = false)
    {
        lock (_lock)
        {
            _plans[(number, isQueued)] = plans;
        }
    }

    public void RemovePlans(int number)
    {
        lock (_lock)
        {
            _plans.Remove((number, IsQueued: false));
            _plans.Remove((number, IsQueued: true));
        }
    }

    /// <summary>
    /// Returns the plan that was published for a manifest with identical content, or null if no plan matches. If several plans match, the
    /// newest pull request wins. A plan in a comment precedes the plan of a merge queue entry, because reviewers saw the comment.
    /// </summary>
    public ReviewedPlan? Find(ClusterManifest manifest)
    {
        lock (_lock)
        {
            return _plans
                .OrderBy(entry => entry.Key.IsQueued)
                .ThenByDescending(entry => entry.Key.Number)
                .SelectMany(entry => entry.Value)
                .FirstOrDefault(entry => entry.Document.Key == manifest.Key && entry.Document.Fields.SequenceEqual(manifest.Fields))
                .Plan;
        }
    }
}
