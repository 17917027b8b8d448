using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Reads the files on the status branch to recover the fields that the operator needs after a restart. Values that cannot be parsed are
/// ignored. <c>uid</c> distinguishes the cluster from other clusters that had the same name. If all of a cluster's Kubernetes objects are
/// deleted, only <c>uid</c> shows that the cluster is lost rather than new. <c>nextMember</c> shows which member names have been used.
/// <c>revision</c> identifies the accepted manifest, and <c>phase</c> shows whether that manifest suspended the cluster.
/// </summary>
internal static class RecordedStatusReader
{
    private const string Cluster = "cluster: ";
    private const string Uid = "uid: ";
    private const string NextMember = "nextMember: ";
    private const string Revision = "revision: ";
    private const string Phase = "phase: ";

    /// <param name="files">The file contents of the branch's <c>status</c> folder, keyed by path.</param>
    public static RecordedClusterStatuses ReadStatuses(IReadOnlyDictionary<string, string> files)
    {
        // Identify the cluster by the file's content, because a cluster's file name can change.
        var contents = files
            .Where(file => file.Key.EndsWith(".yaml", StringComparison.Ordinal))
            .Select(file => (Cluster: ReadValue(file.Value, Cluster), Content: file.Value))
            .Where(entry => entry.Cluster is not null)
            .DistinctBy(entry => entry.Cluster)
            .ToDictionary(entry => entry.Cluster!, entry => entry.Content, StringComparer.Ordinal);
        var statuses = contents
            .Select(entry => (entry.Key, Status: ParseStatus(entry.Value)))
            .Where(entry => entry.Status is not null)
            .ToImmutableDictionary(entry => entry.Key, entry => entry.Status!, StringComparer.Ordinal);
        return new(statuses)
        {
            FindReport = cluster => contents.TryGetValue(cluster.ToString(), out var content) ? StatusFiles.ParseReport(content) : null,
        };
    }

    /// <summary>Returns the cluster that a status file describes, or null if the file does not name a cluster.</summary>
    public static string? ReadClusterKey(string content) => ReadValue(content, Cluster);

    private static RecordedClusterStatus? ParseStatus(string content) =>
        ReadValue(content, Uid) is { } uid
            ? new(uid, ReadValue(content, NextMember))
            {
                Revision = ReadValue(content, Revision),
                IsSuspended = ReadValue(content, Phase) == nameof(ClusterPhase.Suspended),
            }
            : null;

    /// <summary>
    /// Returns the value of a top-level YAML key. A YAML parser is not needed, because the keys that this class reads have simple
    /// single-line values.
    /// </summary>
    private static string? ReadValue(string content, string key)
    {
        foreach (var line in content.AsSpan().EnumerateLines())
        {
            if (line.StartsWith(key, StringComparison.Ordinal))
            {
                var value = line[key.Length..].Trim().Trim('"').Trim('\'');
                return value.Length is > 0 and <= 300 ? value.ToString() : null;
            }
        }

        return null;
    }
}
