using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Clusters that follow a commit together.</summary>
/// <param name="Selector">On the labels of their documents; null: any.</param>
/// <param name="Clusters">Patterns of their keys.</param>
/// <param name="Soak">For how long all of them have to be converged and healthy before the next wave begins.</param>
/// <param name="AtOnce">How many may be in the middle of the change at the same time; 0: any number.</param>
internal sealed record Wave(string Name, LabelSelector? Selector, ImmutableArray<string> Clusters, TimeSpan Soak, int AtOnce)
{
    public bool Has(ClusterDocument document) =>
        Selector?.Mismatch(document.Labels) is null && ClusterPatterns.Match(Clusters, document.Key);
}

/// <summary>The order in which the clusters of a repository follow a commit.</summary>
/// <param name="stopAfterFailures">So many clusters that fail keep all others from beginning.</param>
internal sealed class Waves(IEnumerable<Wave> waves, int stopAfterFailures)
{
    /// <summary>Name of the last wave: the clusters that no other has.</summary>
    public const string Rest = "rest";

    private const int MaxNames = 5;

    public ImmutableArray<Wave> All { get; } = [.. waves, new(Rest, null, ["*"], TimeSpan.Zero, 0)];

    public int StopAfterFailures => stopAfterFailures;

    /// <summary>Without any, all clusters follow a commit at once.</summary>
    public bool IsEmpty => All.Length == 1;

    /// <summary>Index of the wave that a cluster is of.</summary>
    public int IndexOf(ClusterDocument document) => All.IndexOf(All.First(wave => wave.Has(document)));

    /// <summary>
    /// Index of the wave in which a cluster follows a change of its document. If the change takes it to another wave, the earlier one
    /// counts: a slip in the label of a canary must not let the others begin.
    /// </summary>
    /// <param name="former">The document before the change. Null if there is none.</param>
    public int IndexOf(ClusterDocument document, ClusterDocument? former) =>
        former is null ? IndexOf(document) : Math.Min(IndexOf(document), IndexOf(former));

    /// <summary>Index of the first wave that may have a cluster, whatever its labels are.</summary>
    public int IndexOf(ClusterKey cluster) => All.IndexOf(All.First(wave => ClusterPatterns.Match(wave.Clusters, cluster)));

    /// <summary>
    /// For whoever reviews a commit: a sentence without a full stop for each wave that it has, and what ends it early. None where all
    /// follow at once, or there is one cluster.
    /// </summary>
    /// <param name="changed">Clusters that are there and that the commit changes, each with the document after it and before it.</param>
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
                    + (part.Wave.AtOnce > 0 && part.Wave.AtOnce < part.Clusters.Count ? $", {part.Wave.AtOnce} at the same time" : "")
                    + (index == parts.Count - 1 ? "" : DescribeWait(part.Wave))
            ),
            stopAfterFailures == 1
                ? "one cluster that fails keeps those from beginning that have not begun"
                : $"{stopAfterFailures} clusters that fail keep those from beginning that have not begun",
        ];
    }

    private static string DescribeWait(Wave wave) =>
        wave.Soak > TimeSpan.Zero
            ? $"; the next begins when all of them have been healthy for {AgeText.Format(wave.Soak)}"
            : "; the next begins when all of them have converged";

    private static string Names(List<ClusterKey> clusters) =>
        string.Join(", ", clusters.Order().Take(MaxNames)) + (clusters.Count > MaxNames ? $" and {clusters.Count - MaxNames} more" : "");
}
