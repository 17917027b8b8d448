using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Operator.State;

/// <param name="Error">The current sync error, or null if the repository is in sync.</param>
/// <param name="Findings">All errors and warnings for the manifests at <paramref name="Revision"/>.</param>
public sealed record RepositoryReport(string Repository, string? Revision, string? Error, ImmutableArray<Finding> Findings)
{
    /// <summary>
    /// The ID of the rule that limits how many clusters one commit may change. This rule produces an identical error for each blocked
    /// cluster.
    /// </summary>
    private const string BulkChangeRule = "too-many-clusters-changed";

    /// <summary>
    /// The errors and warnings to list for the whole repository. The bulk change limit's error appears only once, instead of once per
    /// cluster.
    /// </summary>
    public IEnumerable<Finding> ListedFindings
    {
        get
        {
            HashSet<string> listedBulkChangeMessages = [];
            foreach (var finding in Findings)
            {
                if (finding.Rule != BulkChangeRule)
                {
                    yield return finding;
                    continue;
                }

                var isFirstOccurrence = listedBulkChangeMessages.Add(finding.Message);
                if (isFirstOccurrence)
                {
                    yield return finding;
                }
            }
        }
    }

    /// <summary>The progress of rolling out <see cref="Revision"/> in waves, or null if no rollout is in progress.</summary>
    public RolloutReport? Rollout { get; init; }

    /// <summary>Null unless <see cref="Error"/> describes a failed poll.</summary>
    public SyncErrorKind? ErrorKind { get; init; }

    public bool IsReadPlain { get; init; }
}
