using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>A group of clusters that receive a commit together.</summary>
/// <param name="Selector">The selector for the labels of the manifests, or null to match any labels.</param>
/// <param name="Clusters">The patterns that match cluster keys.</param>
/// <param name="Soak">How long all clusters in the wave must be converged and healthy before the next wave starts.</param>
/// <param name="AtOnce">The maximum number of clusters that are updated concurrently, or 0 for no limit.</param>
internal sealed record Wave(string Name, LabelSelector? Selector, ImmutableArray<string> Clusters, TimeSpan Soak, int AtOnce)
{
    public bool Matches(ClusterManifest manifest) =>
        Selector?.FindMismatch(manifest.Labels) is null && ClusterPatterns.Match(Clusters, manifest.Key);
}

/// <summary>The order in which the clusters of a repository receive a commit.</summary>
/// <param name="stopAfterFailures">The number of failed clusters at which the rollout stops.</param>
internal sealed class Waves(IEnumerable<Wave> waves, int stopAfterFailures)
{
    /// <summary>The name of the implicit last wave, which contains all clusters that match no other wave.</summary>
    public const string Rest = "rest";

    public ImmutableArray<Wave> All { get; } = [.. waves, new(Rest, null, ["*"], TimeSpan.Zero, 0)];

    public int StopAfterFailures => stopAfterFailures;

    /// <summary>True if no waves are configured. Without waves, all clusters receive a commit at the same time.</summary>
    public bool IsEmpty => All.Length == 1;

    public int IndexOf(ClusterManifest manifest) => All.IndexOf(All.First(wave => wave.Matches(manifest)));

    /// <summary>
    /// Returns the index of the wave in which a cluster receives a change. If the change moves the cluster to another wave, the earlier of
    /// the two waves is used. A typo in the label of a canary cluster therefore cannot skip the canary stage.
    /// </summary>
    /// <param name="previous">The manifest before the change, or null for a new cluster.</param>
    public int IndexOf(ClusterManifest manifest, ClusterManifest? previous) =>
        previous is null ? IndexOf(manifest) : Math.Min(IndexOf(manifest), IndexOf(previous));

    /// <summary>Returns the index of the first wave whose name patterns match the cluster. Labels are ignored.</summary>
    public int IndexOf(ClusterKey cluster) => All.IndexOf(All.First(wave => ClusterPatterns.Match(wave.Clusters, cluster)));
}
