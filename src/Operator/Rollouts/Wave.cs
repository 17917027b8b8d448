using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>A group of clusters that receive a commit together.</summary>
/// <param name="Selector">The selector for the labels of the manifests, or null to match any labels.</param>
/// <param name="Clusters">The patterns that match cluster keys.</param>
/// <param name="Soak">How long all clusters in the wave must be converged and healthy before the next wave starts.</param>
/// <param name="AtOnce">The maximum number of clusters that are updated concurrently, or 0 for no limit.</param>
internal sealed record Wave(string Name, LabelSelector? Selector, ImmutableArray<string> Clusters, TimeSpan Soak, int AtOnce)
{
    public bool Has(ClusterDocument document) =>
        Selector?.Mismatch(document.Labels) is null && ClusterPatterns.Match(Clusters, document.Key);
}

/// <summary>The order in which the clusters of a repository receive a commit.</summary>
/// <param name="stopAfterFailures">The number of failed clusters at which the rollout stops.</param>
internal sealed class Waves(IEnumerable<Wave> waves, int stopAfterFailures)
{
    /// <summary>The name of the implicit last wave, which contains all clusters that match no other wave.</summary>
    public const string Rest = "rest";

    private const int MaxNames = 5;

    public ImmutableArray<Wave> All { get; } = [.. waves, new(Rest, null, ["*"], TimeSpan.Zero, 0)];

    public int StopAfterFailures => stopAfterFailures;

    /// <summary>True if no waves are configured. Without waves, all clusters receive a commit at the same time.</summary>
    public bool IsEmpty => All.Length == 1;

    /// <summary>Returns the index of the cluster's wave.</summary>
    public int IndexOf(ClusterDocument document) => All.IndexOf(All.First(wave => wave.Has(document)));

    /// <summary>
    /// Returns the index of the wave in which a cluster receives a change. If the change moves the cluster to another wave, the earlier of
    /// the two waves is used. A typo in the label of a canary cluster therefore cannot skip the canary stage.
    /// </summary>
    /// <param name="former">The manifest before the change, or null for a new cluster.</param>
    public int IndexOf(ClusterDocument document, ClusterDocument? former) =>
        former is null ? IndexOf(document) : Math.Min(IndexOf(document), IndexOf(former));

    /// <summary>Returns the index of the first wave whose name patterns match the cluster. Labels are ignored.</summary>
    public int IndexOf(ClusterKey cluster) => All.IndexOf(All.First(wave => ClusterPatterns.Match(wave.Clusters, cluster)));

    /// <summary>
    /// Describes the rollout for a reviewer. The result has one sentence for each affected wave and one sentence about
    /// <c>stopAfterFailures</c>. The sentences have no trailing period. The result is empty if no waves are configured or fewer than two
    /// clusters change.
    /// </summary>
    /// <param name="changed">The existing clusters that the commit changes, each with its new and previous manifest.</param>
    public ImmutableArray<string> Describe(IReadOnlyCollection<(ClusterDocument Document, ClusterDocument? Former)> changed)
    {
        if (IsEmpty || changed.Count < 2)
        {
            return [];
        }

        var parts = changed
            .GroupBy(change => IndexOf(change.Document, change.Former), change => change.Document.Key)
            .OrderBy(part => part.Key)
            .Select(part => (Wave: All[part.Key], Clusters: part.ToList()))
            .ToList();
        return
        [
            .. parts.Select(
                (part, index) =>
                    $"wave {index + 1} of {parts.Count} ({part.Wave.Name}): {Names(part.Clusters)}"
                    + (part.Wave.AtOnce > 0 && part.Wave.AtOnce < part.Clusters.Count ? $", {part.Wave.AtOnce} at a time" : "")
                    + (index == parts.Count - 1 ? "" : DescribeWait(part.Wave))
            ),
            stopAfterFailures == 1 ? "the rollout stops if any cluster fails" : $"the rollout stops if {stopAfterFailures} clusters fail",
        ];
    }

    private static string DescribeWait(Wave wave) =>
        wave.Soak > TimeSpan.Zero
            ? $". The next wave starts when every cluster in this wave has been healthy for {AgeText.Format(wave.Soak)}"
            : ". The next wave starts when every cluster in this wave has converged";

    private static string Names(List<ClusterKey> clusters) =>
        string.Join(", ", clusters.Order().Take(MaxNames)) + (clusters.Count > MaxNames ? $" and {clusters.Count - MaxNames} more" : "");
}
