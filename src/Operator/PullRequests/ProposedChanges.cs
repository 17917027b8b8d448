using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Lists the clusters that a merge adds, changes or removes.</summary>
internal static class ProposedChanges
{
    /// <param name="places">The manifest file of each cluster that the target branch defines.</param>
    public static ImmutableArray<ProposedChange> Between(DesiredState before, DesiredState after, Dictionary<ClusterKey, string> places)
    {
        var were = before.Documents.ToDictionary(document => document.Key);
        var remaining = after.Documents.Select(document => document.Key).ToHashSet();
        var changed = after.Documents.Select(document => Change(were.GetValueOrDefault(document.Key), document, places));

        // A manifest that becomes invalid does not count as removed. The cluster keeps its previous manifest, and the review reports the
        // validation error.
        var removed = places
            .Where(place => !remaining.Contains(place.Key) && after.IsWithdrawn(place.Key))
            .Select(place => new ProposedChange(place.Key, place.Value, DocumentChange.Removed, [], null));
        return [.. changed.OfType<ProposedChange>().Concat(removed).OrderBy(change => change.Cluster)];
    }

    /// <summary>
    /// Returns the clusters whose manifests are invalid after the merge, or whose only change is an invalid selected resource.
    /// </summary>
    public static ImmutableArray<ClusterKey> FindInvalid(DesiredState before, DesiredState after, Dictionary<ClusterKey, string> places)
    {
        var were = before.Documents.ToDictionary(document => document.Key);
        var remaining = after.Documents.ToDictionary(document => document.Key);
        return
        [
            .. places.Keys.Where(key => remaining.TryGetValue(key, out var becomes) ? LosesResource(becomes) : !after.IsWithdrawn(key)),
        ];

        bool LosesResource(ClusterDocument becomes) =>
            were.TryGetValue(becomes.Key, out var was)
            && becomes.After(was) is var followed
            && !ReferenceEquals(followed, becomes)
            && followed.Fields.SequenceEqual(was.Fields)
            && !becomes.Fields.SequenceEqual(was.Fields);
    }

    private static ProposedChange? Change(ClusterDocument? was, ClusterDocument becomes, Dictionary<ClusterKey, string> places)
    {
        var key = becomes.Key;

        // If the merge would make a selected resource such as a monitor invalid, the cluster keeps the previous version of that resource.
        var followed = was is null ? becomes : becomes.After(was);
        var fields = FieldChange.Between(was?.Fields ?? ImmutableSortedDictionary<string, string>.Empty, followed.Fields);
        if (fields.IsEmpty)
        {
            return null;
        }

        // Fixing an invalid manifest does not count as adding a cluster.
        var isNew = !places.ContainsKey(key);

        // Share unchanged fields with the previous manifest to save memory. A Prometheus manifest holds the fields of all its monitors, and
        // the manifest remains cached while the pull request is open.
        var document = was is null ? becomes : becomes.ShareFieldsWith(was);
        return new(key, becomes.Location.Path, isNew ? DocumentChange.Added : DocumentChange.Changed, fields, document) { Former = was };
    }
}
