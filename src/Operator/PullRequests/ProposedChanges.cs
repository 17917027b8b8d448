using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Lists the clusters that a merge adds, changes or removes.</summary>
internal static class ProposedChanges
{
    /// <param name="places">The file of each cluster that the target defines.</param>
    public static ImmutableArray<ProposedChange> Between(DesiredState before, DesiredState after, Dictionary<ClusterKey, string> places)
    {
        var were = before.Documents.ToDictionary(document => document.Key);
        var remaining = after.Documents.Select(document => document.Key).ToHashSet();
        var changed = after.Documents.Select(document => Change(were.GetValueOrDefault(document.Key), document, places));

        // A document that the merge breaks keeps its cluster as it is; its findings say so.
        var removed = places
            .Where(place => !remaining.Contains(place.Key) && after.IsWithdrawn(place.Key))
            .Select(place => new ProposedChange(place.Key, place.Value, DocumentChange.Removed, [], null));
        return [.. changed.OfType<ProposedChange>().Concat(removed).OrderBy(change => change.Cluster)];
    }

    private static ProposedChange? Change(ClusterDocument? was, ClusterDocument becomes, Dictionary<ClusterKey, string> places)
    {
        var key = becomes.Key;

        // Parts that the merge would break stay as they are.
        var followed = was is null ? becomes : becomes.After(was);
        var fields = FieldChange.Between(was?.Fields ?? ImmutableSortedDictionary<string, string>.Empty, followed.Fields);
        if (fields.IsEmpty)
        {
            return null;
        }

        // A document that is mended is no new cluster.
        var isNew = !places.ContainsKey(key);

        // A Prometheus has the fields of all its monitors, and a proposal is kept for as long as it is open.
        var document = was is null ? becomes : becomes.ShareFieldsWith(was);
        return new(key, becomes.Location.Path, isNew ? DocumentChange.Added : DocumentChange.Changed, fields, document) { Former = was };
    }
}
