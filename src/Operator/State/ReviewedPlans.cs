using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// Stores the plans that the operator posted on a repository's open and recently merged pull requests. After a merge, the operator compares
/// the actual plan with the posted plan. Plans are matched by manifest content rather than commit ID, because a squash or rebase merge
/// changes the ID.
/// </summary>
internal sealed class ReviewedPlans
{
    private readonly Dictionary<(int Number, bool IsQueued), PullPlans> _plansByPull = [];
    private readonly Dictionary<int, Review> _reviewsByPull = [];
    private readonly Lock _lock = new();

    public static ImmutableHashSet<string> ComputeDigests(IEnumerable<ClusterManifest> servers) =>
        [.. servers.Select(HealthApproval.ComputeDigest)];

    /// <param name="isQueued">True for the plans of its merge queue entry, which include the entries ahead of it.</param>
    public void SetPlans(
        int pullNumber,
        ImmutableArray<(ClusterManifest Manifest, ReviewedPlan Plan)> plans,
        ImmutableHashSet<string> serverDigests,
        bool isQueued = false
    )
    {
        lock (_lock)
        {
            _plansByPull[(pullNumber, isQueued)] = new(plans, serverDigests);
        }
    }

    public void SetReview(int pullNumber, Review review)
    {
        lock (_lock)
        {
            _reviewsByPull[pullNumber] = review;
        }
    }

    /// <summary>Returns the published reviews that used the live state.</summary>
    public List<Review> ListReviews()
    {
        lock (_lock)
        {
            return [.. _reviewsByPull.Values.Where(review => review.MissingLiveStateReason is null)];
        }
    }

    /// <summary>Returns whether a cluster was planned together with all of the given servers.</summary>
    public bool WasPlannedWith(ClusterKey cluster, IEnumerable<ClusterManifest> servers)
    {
        var digests = ComputeDigests(servers);
        lock (_lock)
        {
            return _plansByPull.Values.Any(pull =>
                pull.Plans.Any(plan => plan.Manifest.Key == cluster) && pull.ServerDigests.IsSupersetOf(digests)
            );
        }
    }

    public void RemovePlans(int pullNumber)
    {
        lock (_lock)
        {
            _reviewsByPull.Remove(pullNumber);
            _plansByPull.Remove((pullNumber, IsQueued: false));
            _plansByPull.Remove((pullNumber, IsQueued: true));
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
            var pullsByPrecedence = _plansByPull.Keys.OrderBy(pull => pull.IsQueued).ThenByDescending(pull => pull.Number);
            foreach (var (reviewedManifest, plan) in pullsByPrecedence.SelectMany(pull => _plansByPull[pull].Plans))
            {
                if (reviewedManifest.Key == manifest.Key && reviewedManifest.Fields.SequenceEqual(manifest.Fields))
                {
                    return plan;
                }
            }

            return null;
        }
    }

    private sealed record PullPlans(
        ImmutableArray<(ClusterManifest Manifest, ReviewedPlan Plan)> Plans,
        ImmutableHashSet<string> ServerDigests
    );
}
