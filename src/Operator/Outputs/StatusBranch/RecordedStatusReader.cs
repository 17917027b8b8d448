using System.Collections.Immutable;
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
            .Select(file => (Cluster: Value(file.Value, Cluster), Content: file.Value))
            .Where(written => written.Cluster is not null)
            .DistinctBy(written => written.Cluster)
            .ToDictionary(written => written.Cluster!, written => written.Content, StringComparer.Ordinal);
        return new(
            contents
                .Select(written => (written.Key, Status: StatusOf(written.Value)))
                .Where(written => written.Status is not null)
                .ToImmutableDictionary(written => written.Key, written => written.Status!, StringComparer.Ordinal)
        )
        {
            ReportOf = cluster => contents.TryGetValue(cluster.ToString(), out var content) ? StatusFiles.Read(content) : null,
        };
    }

    /// <summary>Returns the cluster that a status file describes, or null if the file does not name a cluster.</summary>
    public static string? ClusterOf(string content) => Value(content, Cluster);

    private static RecordedClusterStatus? StatusOf(string content) =>
        Value(content, Uid) is { } uid
            ? new(uid, Value(content, NextMember))
            {
                Revision = Value(content, Revision),
                IsSuspended = Value(content, Phase) == nameof(ClusterPhase.Suspended),
            }
            : null;

    /// <summary>
    /// Returns the value of a top-level YAML key. A YAML parser is not needed, because the keys that this class reads have simple
    /// single-line values.
    /// </summary>
    private static string? Value(string content, string key)
    {
        foreach (var line in content.AsSpan().EnumerateLines())
        {
            if (line.StartsWith(key, StringComparison.Ordinal))
            {
                return line[key.Length..].Trim().Trim('"').Trim('\'') is { Length: > 0 and <= 300 } value ? value.ToString() : null;
            }
        }

        return null;
    }
}
