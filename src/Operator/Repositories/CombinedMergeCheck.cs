using System.Text.Json;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Preview;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Status.Health;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.Repositories;

internal delegate Task<AlertPreview> PreviewAlerts(IReadOnlyList<PreviewedCluster> servers, CancellationToken cancellationToken);

/// <summary>
/// Holds a server's configuration if reviewed pull requests silence an alert only in combination. A configuration reaches all replicas at
/// once, so no replica could reveal the loss.
/// </summary>
/// <param name="readRecord">Reads the reasons of the holds. The reviews do not survive an operator restart, but the holds must.</param>
internal sealed class CombinedMergeCheck(
    ReviewedPlans reviewedPlans,
    PreviewAlerts previewAlerts,
    Func<CancellationToken, Task<string?>> readRecord,
    Func<string, CancellationToken, Task> writeRecord
)
{
    private const int MaxNames = 3;

    /// <summary>The result for each checked manifest of the last revision, by its approval digest. Null if nothing is lost.</summary>
    private Dictionary<string, string?>? _reasonsByDigest;

    /// <param name="findRunning">Returns the manifest that a cluster uses now, or null if it is unknown.</param>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<Dictionary<ClusterKey, Blocker>> DecideHoldsAsync(
        IEnumerable<ClusterManifest> manifests,
        Func<ClusterKey, ClusterManifest?> findRunning,
        CancellationToken cancellationToken
    )
    {
        _reasonsByDigest ??= StoredJson.TryDeserialize<Dictionary<string, string?>>(await readRecord(cancellationToken)) ?? [];
        var servers = manifests.Where(manifest => ChangeSet.IsServer(manifest.Key)).ToList();
        Dictionary<string, string?> reasonsByDigest = [];
        Dictionary<ClusterKey, Blocker> holds = [];
        foreach (var server in servers.Where(server => !HealthApproval.IsApproved(server)))
        {
            var digest = HealthApproval.ComputeDigest(server);
            var reason = reasonsByDigest[digest] = _reasonsByDigest.TryGetValue(digest, out var knownReason)
                ? knownReason
                : await DescribeUnreviewedLossAsync(server, findRunning(server.Key), servers, cancellationToken);
            if (reason is not null)
            {
                var fix = $"Revert one of the pull requests, or correct the combination. {HealthApproval.DescribeRemediation(server)}";
                holds[server.Key] = new(ReconcileBlockers.WorseThanReviewed, reason, fix) { RefusesManifest = true };
            }
        }

        if (SerializeHolds(reasonsByDigest) != SerializeHolds(_reasonsByDigest))
        {
            await writeRecord(SerializeHolds(reasonsByDigest), cancellationToken);
        }

        _reasonsByDigest = reasonsByDigest;
        return holds;
    }

    private static string SerializeHolds(Dictionary<string, string?> reasonsByDigest) =>
        JsonSerializer.Serialize(reasonsByDigest.Where(entry => entry.Value is not null).ToDictionary());

    /// <summary>A failed query leaves a loss undecided, so it holds nothing, and a commit can repair a broken server.</summary>
    private async Task<string?> DescribeUnreviewedLossAsync(
        ClusterManifest server,
        ClusterManifest? running,
        List<ClusterManifest> servers,
        CancellationToken cancellationToken
    )
    {
        var reviews = running is null ? [] : ListCombinedReviews(server, running);
        if (reviews.Count == 0)
        {
            return null;
        }

        var previewedServers = servers.ConvertAll(other => new PreviewedCluster(other, other.Key == server.Key ? running : other));
        var preview = await previewAlerts(previewedServers, cancellationToken);
        var namedLosses = reviews.SelectMany(review => review.Alerts.Losses).Where(loss => loss.Kind == AlertLossKind.Outage);
        var unnamedLosses = preview
            .Losses.Where(loss => loss.Kind == AlertLossKind.Outage)
            .ExceptBy(namedLosses.Select(loss => (loss.Cluster, loss.Alert)), loss => (loss.Cluster, loss.Alert));
        return AlertLoss
            .Describe(unnamedLosses, MaxNames)
            .Select(loss => $"the merged pull requests combine into a configuration that no review saw, in which {loss.Text}")
            .FirstOrDefault();
    }

    /// <summary>
    /// Returns the reviews of the pull requests that make up a change. The list is empty if one review saw the change and its result, or if
    /// a direct push contributes. Pull requests are recognized by their content, because a squash or rebase merge changes the commit IDs.
    /// </summary>
    private List<Review> ListCombinedReviews(ClusterManifest server, ClusterManifest running)
    {
        static HashSet<FieldChange> SelectDesired(IEnumerable<FieldChange> fields) =>
            [.. fields.Where(field => ClusterManifest.IsDesiredField(field.Path))];

        var change = SelectDesired(FieldChange.Compare(running.Fields, server.Fields));
        var parts = (
            from review in reviewedPlans.ListReviews()
            from cluster in review.Clusters
            where cluster.Cluster == server.Key && change.Overlaps(cluster.Fields)
            select (Review: review, cluster.Fields)
        ).ToList();

        // Whole resources are compared, because two edits of one list shift each other's indexes.
        var reviewedResources = parts.SelectMany(part => part.Fields).Select(field => field.Resource);
        var hasDirectPush = change.Select(field => field.Resource).Except(reviewedResources).Any();

        // A review compares with the target branch, so it does not cover a change that was merged before it and has not been published.
        var wasSeen = reviewedPlans.Find(server) is not null && parts.Exists(part => change.SetEquals(SelectDesired(part.Fields)));
        return hasDirectPush || wasSeen ? [] : parts.ConvertAll(part => part.Review);
    }
}
