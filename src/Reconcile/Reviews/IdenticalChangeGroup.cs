namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>A group of clusters with identical changes, shown as one entry in a review.</summary>
/// <param name="First">The cluster that represents the group.</param>
internal sealed record IdenticalChangeGroup(ClusterReview First, ImmutableArray<ClusterReview> Others)
{
    /// <summary>Groups the clusters that have identical changes. The groups are ordered by their first cluster.</summary>
    public static IEnumerable<IdenticalChangeGroup> Group(IEnumerable<ClusterReview> reviews) =>
        reviews
            .GroupBy(ComputeGroupKey, StringComparer.Ordinal)
            .Select(group => new IdenticalChangeGroup(group.First(), [.. group.Skip(1)]));

    private static string ComputeGroupKey(ClusterReview review)
    {
        var needsOwnSection = review is { Drift.IsEmpty: false } or { Plan.Diffs.IsEmpty: false } or { Approved: not null };
        if (needsOwnSection)
        {
            return $"alone {review.Cluster}";
        }

        var fields = review.Fields.Where(field => field.Path != "metadata.name").Select(field => $"{field}");
        var steps = (review.Plan?.Steps ?? []).Select(step =>
            $"{step.Kind} {step.Symbol} {step.Sentence} {step.ClientImpact} {step.Rollback} "
            + string.Join(' ', step.Figures.Select(figure => $"{figure.Before}>{figure.After}"))
        );
        string?[] details =
        [
            review.Cluster.Domain,
            $"{review.Change} {review.Verdict}",
            review.Error,
            $"{review.Plan?.Verdict} {review.Plan?.Stop} {review.Plan?.Faults?.Verdict}",
            .. review.Plan?.Warnings ?? [],
            .. steps,
        ];

        // Do not mask the cluster's name in field values. For example, two clusters that each use an image named after the cluster do not
        // have the same change.
        return $"{string.Join('\n', details).Replace(review.Cluster.Name, "*", StringComparison.Ordinal)}\n{string.Join('\n', fields)}";
    }
}
