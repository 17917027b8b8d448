using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests.Changes;

/// <summary>The truncated files before and after the merge of a pull request.</summary>
/// <param name="tree">The tree that results from the merge.</param>
internal sealed class ProposedTruncations(GitMirror mirror, ManifestReader reader, string targetRevision, string tree)
{
    public TruncatedFiles AfterMerge { get; } =
        new(reader, path =>
            mirror.ReadFileOfTree(tree, path) is { } file ? mirror.ReadFileVersions(targetRevision, path).Prepend(file) : []
        );

    /// <summary>
    /// Finds clusters that lost their manifest when a file on the target branch was truncated, and adds those clusters to <c>paths</c>.
    /// Only files that the pull request changes are checked. The operator still manages these clusters, but it may stop managing them after
    /// the merge.
    /// </summary>
    /// <param name="pathsByCluster">The file of each cluster that the target branch defines.</param>
    /// <exception cref="IOException">The local Git mirror is damaged.</exception>
    public void AddClustersOfTruncatedFiles(Dictionary<ClusterKey, string> pathsByCluster)
    {
        var truncationsBeforeMerge = new TruncatedFiles(reader, path => mirror.ReadFileVersions(targetRevision, path));
        foreach (var path in mirror.FindChangedFiles(targetRevision, tree, pathsByCluster.Values.Distinct()))
        {
            foreach (var cluster in truncationsBeforeMerge.FindLostClusters(path))
            {
                pathsByCluster.TryAdd(cluster, path);
            }
        }
    }
}
