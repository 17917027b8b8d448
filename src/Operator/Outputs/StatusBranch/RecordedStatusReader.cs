using System.Collections.Immutable;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// What is read back of the status files. <c>uid</c> is which life of the cluster was there: one that was, and of which Kubernetes has
/// nothing any more, is lost and not new, which only git still knows. <c>nextMember</c> tells which names were given out, <c>revision</c>
/// which document was followed, and <c>phase</c> whether that suspended the cluster. What cannot be read says nothing.
/// </summary>
internal static class RecordedStatusReader
{
    private const string Cluster = "cluster: ";
    private const string Uid = "uid: ";
    private const string NextMember = "nextMember: ";
    private const string Revision = "revision: ";
    private const string Phase = "phase: ";

    /// <param name="files">The folder <c>status</c> of the branch, content by path.</param>
    public static RecordedClusterStatuses ReadStatuses(IReadOnlyDictionary<string, string> files)
    {
        // By what a file says and not by its name, which may be another since.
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

    /// <summary>The cluster that a status file is of; null where it says none.</summary>
    public static string? ClusterOf(string content) => Value(content, Cluster);

    private static RecordedClusterStatus? StatusOf(string content) =>
        Value(content, Uid) is { } uid
            ? new(uid, Value(content, NextMember))
            {
                Revision = Value(content, Revision),
                IsSuspended = Value(content, Phase) == nameof(ClusterPhase.Suspended),
            }
            : null;

    /// <summary>All are names that need no quotes, at the file's top level, as they are written.</summary>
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
