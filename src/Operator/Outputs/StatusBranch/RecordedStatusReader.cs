namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Reads the files on the status branch to recover the fields that the operator needs after a restart. Values that cannot be parsed are
/// ignored. <c>uid</c> distinguishes the cluster from other clusters that had the same name. If all of a cluster's Kubernetes objects are
/// deleted, only <c>uid</c> shows that the cluster is lost rather than new. <c>nextMember</c> shows which member names have been used.
/// <c>revision</c> identifies the accepted manifest, and <c>phase</c> shows whether that manifest suspended the cluster.
/// </summary>
internal static class RecordedStatusReader
{
    private const int MaxValueLength = 300;
    private const string Cluster = "cluster: ";
    private const string Uid = "uid: ";
    private const string NextMember = "nextMember: ";
    private const string Revision = "revision: ";
    private const string Phase = "phase: ";

    /// <param name="files">The file contents of the branch's <c>status</c> folder, keyed by path.</param>
    public static RecordedClusterStatuses ReadStatuses(IReadOnlyDictionary<string, string> files)
    {
        // Identify the cluster by the file's content, because a cluster's file name can change.
        var contentsByCluster = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (path, content) in files)
        {
            if (path.EndsWith(".yaml", StringComparison.Ordinal) && ReadClusterKey(content) is { } clusterKey)
            {
                contentsByCluster.TryAdd(clusterKey, content);
            }
        }

        var statusesByCluster = ImmutableDictionary.CreateBuilder<string, RecordedClusterStatus>(StringComparer.Ordinal);
        foreach (var (clusterKey, content) in contentsByCluster)
        {
            if (ParseStatus(content) is { } status)
            {
                statusesByCluster.Add(clusterKey, status);
            }
        }

        ClusterReport? FindReport(ClusterKey cluster) =>
            contentsByCluster.TryGetValue(cluster.ToString(), out var content) ? StatusFiles.ParseReport(content) : null;

        return new(statusesByCluster.ToImmutable()) { FindReport = FindReport };
    }

    /// <summary>Returns the cluster that a status file describes, or null if the file does not name a cluster.</summary>
    public static string? ReadClusterKey(string content) => ReadTopLevelValue(content, Cluster);

    private static RecordedClusterStatus? ParseStatus(string content) =>
        ReadTopLevelValue(content, Uid) is { } uid
            ? new(uid, ReadTopLevelValue(content, NextMember))
            {
                Revision = ReadTopLevelValue(content, Revision),
                IsSuspended = ReadTopLevelValue(content, Phase) == nameof(ClusterPhase.Suspended),
            }
            : null;

    /// <summary>
    /// Returns the value of a top-level YAML key. A YAML parser is not needed, because the keys that this class reads have simple
    /// single-line values.
    /// </summary>
    private static string? ReadTopLevelValue(string content, string keyPrefix)
    {
        foreach (var line in content.AsSpan().EnumerateLines())
        {
            if (line.StartsWith(keyPrefix, StringComparison.Ordinal))
            {
                var value = line[keyPrefix.Length..].Trim().Trim('"').Trim('\'');
                return value.Length is > 0 and <= MaxValueLength ? value.ToString() : null;
            }
        }

        return null;
    }
}
