using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Recognises clusters that look renamed: a file defines a new one where it defined another, which still runs. The new one begins empty.
/// </summary>
internal static class RenamedClusters
{
    /// <summary>Returns the cluster in whose place a document puts a new one. Null if it puts it in the place of none.</summary>
    /// <param name="defined">The clusters that documents define now.</param>
    /// <param name="made">The clusters that there are, each with the file that it was made from.</param>
    public static ClusterKey? FormerOf(
        ClusterDocument document,
        IReadOnlySet<ClusterKey> defined,
        IReadOnlyDictionary<ClusterKey, ClusterOrigin> made
    )
    {
        if (made.ContainsKey(document.Key))
        {
            return null;
        }

        var gone = made.Where(cluster => cluster.Key.Domain == document.Key.Domain && !defined.Contains(cluster.Key))
            .Where(cluster =>
                document.Origin is null ? IsSameFile(cluster.Value.Path, document.Location.Path) : cluster.Value.Path == document.Entry.Path
            )
            .Select(cluster => cluster.Key)
            .ToList();
        return gone.Count == 0 ? null : gone.Min();
    }

    /// <summary>Describes what becomes of both clusters, as a sentence without a full stop.</summary>
    public static string Explain(ClusterKey added, ClusterKey former) =>
        $"a cluster cannot be renamed: {added} is a new one and begins empty; {former} keeps running with its data, and is no longer "
        + "managed. How the data comes along: docs/operations.md, \"Another name or namespace\"";

    /// <summary>The warning for who changes the document.</summary>
    public static Finding Warn(ClusterDocument added, ClusterKey former) =>
        new(FindingSeverity.Warning, added.Location, "metadata.name", Explain(added.Key, former), RepositoryRules.NotRenamed.Id, added.Key);

    /// <summary>
    /// Clusters remember the path from the repository's root; a command may have been given a folder or the file alone. That is too vague
    /// for a build, because every overlay has a file of the same name.
    /// </summary>
    private static bool IsSameFile(string made, string path) =>
        made.Length > 0
        && (made == path || made.EndsWith($"/{path}", StringComparison.Ordinal) || path.EndsWith($"/{made}", StringComparison.Ordinal));
}
