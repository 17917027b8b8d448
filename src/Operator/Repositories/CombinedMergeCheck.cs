using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Preview;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Status.Health;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.Repositories;

internal delegate Task<AlertPreview> PreviewAlerts(IReadOnlyList<PreviewedCluster> servers, CancellationToken cancellationToken);

/// <summary>
/// Holds a server's configuration if reviewed pull requests silence an alert only in combination. A configuration reaches all replicas at
/// once, so no replica could reveal the loss.
/// </summary>
/// <param name="readRecord">Reads the holds. The reviews do not survive an operator restart, but the holds must.</param>
internal sealed class CombinedMergeCheck(
    ReviewedPlans reviewedPlans,
    PreviewAlerts previewAlerts,
    Func<CancellationToken, Task<string?>> readRecord,
    Func<string, CancellationToken, Task> writeRecord
)
{
    private const int MaxNames = 3;

    private List<Hold>? _holds;

    /// <summary>The digest of the servers that this process last checked, or null if that check was inconclusive.</summary>
    private string? _checkedDigest;

    /// <param name="manifests">The valid manifests of a revision.</param>
    /// <param name="knownClusters">The repository's clusters, including those without a valid manifest.</param>
    /// <param name="findRunning">Returns the manifest that a cluster uses now, or null if it is unknown.</param>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<Dictionary<ClusterKey, Blocker>> DecideHoldsAsync(
        IEnumerable<ClusterManifest> manifests,
        IEnumerable<ClusterKey> knownClusters,
        Func<ClusterKey, ClusterManifest?> findRunning,
        CancellationToken cancellationToken
    )
    {
        _holds ??= StoredJson.TryDeserialize<List<Hold>>(await readRecord(cancellationToken)) ?? [];
        var servers = manifests.Where(manifest => ChangeSet.IsServer(manifest.Key)).ToList();
        var unreadServers = knownClusters.Where(ChangeSet.IsServer).Except(servers.Select(server => server.Key)).ToList();
        var digest = ContentDigest.Compute(
            servers.Select(server => $"{HealthApproval.ComputeDigest(server)} {HealthApproval.IsApproved(server)}")
        );
        if (digest != _checkedDigest)
        {
            var holds = await ListHoldsAsync(new(servers, unreadServers, findRunning), cancellationToken);
            if (!holds.SequenceEqual(_holds))
            {
                await writeRecord(JsonSerializer.Serialize(holds), cancellationToken);
            }

            _holds = holds;
            _checkedDigest = holds.Exists(hold => hold.Doubt is not null) ? null : digest;
        }

        return servers
            .Join(_holds, server => $"{server.Key}", hold => hold.Cluster, (server, hold) => (server.Key, CreateBlocker(server, hold)))
            .ToDictionary();
    }

    private static Blocker CreateBlocker(ClusterManifest server, Hold hold) =>
        new(
            ReconcileBlockers.WorseThanReviewed,
            $"the merged pull requests combine into a configuration that no review saw, in which {hold.Loss}"
                + (hold.Doubt is null ? "" : $". The operator cannot check whether the latest commit corrects this: {hold.Doubt}"),
            $"Revert one of the pull requests, or correct the combination. {HealthApproval.DescribeRemediation(server)}"
        )
        {
            RefusesManifest = true,
        };

    private async Task<List<Hold>> ListHoldsAsync(Revision revision, CancellationToken cancellationToken)
    {
        var holds = revision.UnreadServers.Select(FindHold).OfType<Hold>().ToList();
        var candidates = revision.Servers.FindAll(server => !HealthApproval.IsApproved(server));

        // A held server keeps its running manifest, so each hold changes the configuration that the other servers meet.
        while (await FindFirstHoldAsync(candidates, revision, cancellationToken) is var (server, hold))
        {
            holds.Add(hold);
            candidates.Remove(server);
            var running = revision.FindRunning(server.Key) ?? server;
            revision = revision with { Servers = revision.Servers.ConvertAll(other => other.Key == server.Key ? running : other) };
        }

        return holds;
    }

    private Hold? FindHold(ClusterKey cluster) => _holds!.Find(hold => hold.Cluster == $"{cluster}");

    private async Task<(ClusterManifest Server, Hold Hold)?> FindFirstHoldAsync(
        List<ClusterManifest> candidates,
        Revision revision,
        CancellationToken cancellationToken
    )
    {
        foreach (var server in candidates.Where(server => !revision.IsRunning(server)))
        {
            var keptHold = FindHold(server.Key) is { } storedHold ? await RecheckAsync(storedHold, revision, cancellationToken) : null;
            if ((keptHold ?? await FindUnreviewedLossAsync(server, revision, cancellationToken)) is { } hold)
            {
                return (server, hold);
            }
        }

        return null;
    }

    /// <summary>Returns null if the held alerts work again. A change of any server can restore them.</summary>
    private async Task<Hold?> RecheckAsync(Hold hold, Revision revision, CancellationToken cancellationToken)
    {
        if (revision.UnreadServers is [var unreadServer, ..])
        {
            return hold with { Doubt = $"{unreadServer} has no valid manifest" };
        }

        var preview = await previewAlerts(revision.CompareWithRunning(server => !revision.IsRunning(server)), cancellationToken);
        var losses = preview.Losses.Where(loss => hold.Alerts.Contains(IdentifyAlert(loss))).ToLookup(loss => loss.Kind);
        if (losses.Contains(AlertLossKind.Outage))
        {
            return hold with { Loss = Describe(losses[AlertLossKind.Outage]), Doubt = null };
        }

        var doubt = preview.Failure ?? losses[AlertLossKind.Undecided].FirstOrDefault()?.Cause;
        return doubt is null ? null : hold with { Doubt = doubt };
    }

    /// <summary>A failed query leaves a loss undecided, so it holds nothing, and a commit can repair a broken server.</summary>
    private async Task<Hold?> FindUnreviewedLossAsync(ClusterManifest server, Revision revision, CancellationToken cancellationToken)
    {
        var reviews = revision.FindRunning(server.Key) is { } running ? ListCombinedReviews(server, running, revision.Servers) : [];
        if (reviews.Count == 0)
        {
            return null;
        }

        var preview = await previewAlerts(revision.CompareWithRunning(other => other.Key == server.Key), cancellationToken);
        var namedLosses = reviews.SelectMany(review => review.Alerts.Losses).Where(loss => loss.Kind == AlertLossKind.Outage);
        var losses = preview
            .Losses.Where(loss => loss.Kind == AlertLossKind.Outage)
            .ExceptBy(namedLosses.Select(loss => (loss.Cluster, loss.Alert)), loss => (loss.Cluster, loss.Alert))
            .ToList();
        return losses.Count == 0 ? null : new($"{server.Key}", [.. losses.Select(IdentifyAlert).Distinct()], Describe(losses));
    }

    /// <summary>A title gains the severity if a later commit adds a rule with the same name.</summary>
    private static string IdentifyAlert(AlertLoss loss) => $"{loss.Cluster} {loss.Alert.Split(" (")[0]}";

    private static string Describe(IEnumerable<AlertLoss> losses) => AlertLoss.Describe(losses, MaxNames).First().Text;

    /// <summary>
    /// Returns the reviews of the pull requests that make up a change. The list is empty if one review saw the change and its result, or if
    /// a direct push contributes. Pull requests are recognized by their content, because a squash or rebase merge changes the commit IDs.
    /// </summary>
    private List<Review> ListCombinedReviews(ClusterManifest server, ClusterManifest running, List<ClusterManifest> servers)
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
        var wasSeen =
            reviewedPlans.WasPlannedWith(server.Key, servers) && parts.Exists(part => change.SetEquals(SelectDesired(part.Fields)));
        return hasDirectPush || wasSeen ? [] : parts.ConvertAll(part => part.Review);
    }

    /// <param name="Alerts">The lost alerts, each with its Prometheus.</param>
    internal sealed record Hold(
        [property: JsonPropertyName("Cluster")] string Cluster,
        [property: JsonPropertyName("Alerts")] ValueList<string> Alerts,
        [property: JsonPropertyName("Loss")] string Loss
    )
    {
        /// <summary>The reason why the last analysis was inconclusive, or null.</summary>
        [JsonIgnore]
        public string? Doubt { get; init; }
    }

    private sealed record Revision(
        List<ClusterManifest> Servers,
        List<ClusterKey> UnreadServers,
        Func<ClusterKey, ClusterManifest?> FindRunning
    )
    {
        public bool IsRunning(ClusterManifest server) => FindRunning(server.Key) is { } running && !server.DiffersFrom(running);

        public List<PreviewedCluster> CompareWithRunning(Func<ClusterManifest, bool> isCompared) =>
            Servers.ConvertAll(server => new PreviewedCluster(server, isCompared(server) ? FindRunning(server.Key) : server));
    }
}
