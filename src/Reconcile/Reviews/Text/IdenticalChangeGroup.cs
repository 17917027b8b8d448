using System.Buffers;

namespace GitOpsOperator.Reconcile.Reviews.Text;

/// <summary>A group of clusters with identical changes, shown as one entry in a review.</summary>
/// <param name="First">The cluster that represents the group.</param>
internal sealed record IdenticalChangeGroup(ClusterReview First, ImmutableArray<ClusterReview> Others)
{
    /// <summary>Groups the clusters that have identical changes. The groups are ordered by their first cluster.</summary>
    public static IEnumerable<IdenticalChangeGroup> Group(IEnumerable<ClusterReview> reviews)
    {
        var changes = reviews.Select(review => new ComparedChange(review, ComputeChangeSignature(review), ListWords(review))).ToArray();
        var clusterNames = SearchValues.Create([.. changes.Select(change => change.Review.Cluster.Name)], StringComparison.Ordinal);
        List<List<ComparedChange>> groups = [];
        Dictionary<string, List<List<ComparedChange>>> groupsByOutline = [];
        foreach (var change in changes)
        {
            var outline = change.ComputeOutline(clusterNames);
            if (!groupsByOutline.TryGetValue(outline, out var candidateGroups))
            {
                candidateGroups = [];
                groupsByOutline[outline] = candidateGroups;
            }
            if (candidateGroups.Find(group => group[0].Matches(change)) is { } matchingGroup)
            {
                matchingGroup.Add(change);
            }
            else
            {
                List<ComparedChange> newGroup = [change];
                candidateGroups.Add(newGroup);
                groups.Add(newGroup);
            }
        }

        return groups.Select(CreateGroup);
    }

    private static IdenticalChangeGroup CreateGroup(List<ComparedChange> changes) =>
        new(First: changes[0].Review, Others: [.. changes.Skip(1).Select(change => change.Review)]);

    private static string ComputeChangeSignature(ClusterReview review)
    {
        var needsOwnSection = review is { Drift.IsEmpty: false } or { Plan.Diffs.IsEmpty: false } or { PlanAfterApproval: not null };
        if (needsOwnSection)
        {
            return $"alone {review.Cluster}";
        }

        // Field values must be equal. Two clusters that each use an image named after the cluster do not have the same change.
        var fields = review.Fields.Where(field => field.Path != "metadata.name");
        var steps = review.Plan?.Steps ?? [];
        var stepKeys = steps.Select(step => (step.Kind, step.Symbol, step.Risk, step.Minor));
        return $"{review.Cluster.Domain} {review.Change} {review.Verdict} {string.Join(' ', stepKeys)}\n{string.Join('\n', fields)}";
    }

    private static string[] ListWords(ClusterReview review)
    {
        var plan = review.Plan;
        var steps = plan?.Steps ?? [];
        string?[] planTexts =
        [
            review.Error,
            $"{plan?.Verdict} {plan?.Stop} {plan?.Faults?.Verdict}",
            .. plan?.ChangeEffects.Select(effect => $"{effect}") ?? [],
            .. plan?.Warnings ?? [],
            .. plan?.Notes ?? [],
            .. plan?.Assumptions ?? [],
            .. plan?.Change ?? [],
            .. steps.Select(FormatStep),
        ];
        return string.Join(" \n ", planTexts).Split(' ');
    }

    private static string FormatStep(PlannedStep step)
    {
        var figures = string.Join(' ', step.Figures.Select(figure => $"{figure.Before}>{figure.After}"));
        return $"{step.Sentence} {step.ClientImpact} {step.Rollback} {figures}";
    }

    private sealed record ComparedChange(ClusterReview Review, string Signature, string[] Words)
    {
        /// <summary>
        /// Returns the change without the words that contain the name of any cluster. Matching changes differ only in such words, so they
        /// have the same outline.
        /// </summary>
        public string ComputeOutline(SearchValues<string> clusterNames)
        {
            var maskedWords = Words.Select(word => word.AsSpan().ContainsAny(clusterNames) ? "*" : word);
            return $"{Signature}\n{string.Join(' ', maskedWords)}";
        }

        /// <summary>A name such as <c>etcd</c> is also an ordinary word, so it counts as a name only where the two plans differ.</summary>
        public bool Matches(ComparedChange other)
        {
            if (Signature != other.Signature || Words.Length != other.Words.Length)
            {
                return false;
            }

            foreach (var (word, otherWord) in Words.Zip(other.Words))
            {
                var isEquivalent =
                    word == otherWord || ReplaceClusterName(word, other) == otherWord || other.ReplaceClusterName(otherWord, this) == word;
                if (!isEquivalent)
                {
                    return false;
                }
            }

            return true;
        }

        private string ReplaceClusterName(string word, ComparedChange target) =>
            word.Replace(Review.Cluster.Name, target.Review.Cluster.Name, StringComparison.Ordinal);
    }
}
