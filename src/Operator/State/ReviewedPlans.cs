using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// Stores the plans that the operator posted on a repository's open and recently merged pull requests. After a merge, the operator compares
/// the actual plan with the posted plan. Plans are matched by manifest content rather than commit ID, because a squash or rebase merge
/// changes the ID.
/// </summary>
internal sealed class ReviewedPlans
{
    private readonly Dictionary<int, ImmutableArray<(ClusterDocument Document, ReviewedPlan Plan)>> _plans = [];
    private readonly Lock _lock = new();

    /// <summary>Replaces the published plans of a pull request.</summary>
    public void Set(int number, ImmutableArray<(ClusterDocument Document, ReviewedPlan Plan)> plans)
    {
        lock (_lock)
        {
            _plans[number] = plans;
        }
    }

    public void Forget(int number)
    {
        lock (_lock)
        {
            _plans.Remove(number);
        }
    }

    /// <summary>
    /// Returns the plan that was published for a manifest with identical content, or null if no plan matches. If several plans match, the
    /// newest pull request wins.
    /// </summary>
    public ReviewedPlan? Find(ClusterDocument document)
    {
        lock (_lock)
        {
            return _plans
                .OrderByDescending(entry => entry.Key)
                .SelectMany(entry => entry.Value)
                .FirstOrDefault(entry => entry.Document.Key == document.Key && entry.Document.Fields.SequenceEqual(document.Fields))
                .Plan;
        }
    }
}
