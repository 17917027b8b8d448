using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine;
using GitOpsOperator.Reconcile.Objects;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Plans a pull request's changes against the current state of the live clusters.</summary>
/// <param name="mode">The repository's default drift mode, for manifests that do not specify one.</param>
internal sealed partial class Reviewer(
    string repositoryUrl,
    DriftMode mode,
    MaintenanceWindows windows,
    BulkChangeLimit limit,
    WaveReviewer waveReviewer,
    ILiveClusters clusters,
    ILogger<Reviewer> logger,
    ChartReviewer? chartReviewer = null
)
{
    public ChartReviewer? Charts => chartReviewer;

    /// <param name="offlineReason">The reason why live state must not be used, or null if it may be used.</param>
    public async Task<Review> ReviewAsync(Proposal proposal, string? offlineReason, CancellationToken cancellationToken)
    {
        var canUseLiveState = offlineReason is null;
        var definedClusters = proposal.Changes.Select(change => change.Manifest).OfType<ClusterManifest>();
        var conflicts = canUseLiveState ? clusters.FindOwnedByOthers(definedClusters) : ImmutableDictionary<ClusterKey, string>.Empty;
        string? DescribeError(ClusterKey cluster, Exception error) =>
            cancellationToken.IsCancellationRequested ? null : ReportClusterError(cluster, error);
        var charts = chartReviewer is null
            ? ChartReview.None
            : await chartReviewer.ReviewAsync(proposal, offlineReason, DescribeError, cancellationToken);

        // Chart changes bypass waves and the bulk change limit, so only the plans include them.
        var changes = ProposedChanges.AddChartEffects(
            proposal.Changes.RemoveAll(change => conflicts.ContainsKey(change.Cluster)),
            charts.Effects
        );
        var planner = new ChangePlanner(clusters.PlanAsync, DescribeError);
        var plannedClusters = canUseLiveState ? await PlanClustersAsync(planner, proposal, changes, charts, cancellationToken) : [];
        var restrictedClusters = plannedClusters
            .Values.ExceptBy(changes.Select(change => change.Cluster), review => review.Cluster)
            .ToList();
        var outcome = RevisionEvaluation.Evaluate(CreateInput(proposal) with { Conflicts = conflicts });
        var rolloutForecast = await waveReviewer.ForecastRolloutAsync(proposal, canUseLiveState, cancellationToken);
        var gitReview = new Review
        {
            Head = proposal.Head,
            TotalClusterCount = proposal.TotalClusters,
            Clusters =
            [
                .. changes.Select(change =>
                    DescribeChange(change, plannedClusters.GetValueOrDefault(change.Cluster), charts.Find(change.Cluster), canUseLiveState)
                ),
                .. restrictedClusters.Where(review => review.Verdict != ReviewVerdict.NothingToDo),
            ],
            Releases = [.. charts.ListReleases()],
            Findings = ListFindings(proposal, outcome).AddRange(charts.Findings),
            RemainingWarnings = proposal.RemainingWarnings,
            ResolvedWarnings = proposal.ResolvedWarnings,
            HoldReason = outcome.BulkRefusal?.Reason ?? rolloutForecast.BlockedReason,
            Waves = rolloutForecast.Lines,
            SkippedChecks =
            [
                .. charts.NotChecked,
                .. proposal.UncheckedEdits,
                .. restrictedClusters.Select(DescribeReleasedChange).OfType<string>(),
                .. canUseLiveState ? DescribeOtherShards(proposal) : [],
                .. restrictedClusters.SelectMany(review => review.Plan?.NotChecked ?? []).Distinct(),
                .. canUseLiveState || proposal.RestrictedManifests.IsEmpty
                    ? []
                    : (string[])["whether the pods of unchanged clusters can still restart"],
            ],
            UnreadPaths = proposal.UnreadPaths.RemoveAll(path => charts.Releases.Any(release => IsInput(path, release))),
            ExistingErrorCount = proposal.ErrorsBefore,
            Blocker = proposal.Blocker,
            MissingLiveStateReason = offlineReason,
        };
        return chartReviewer?.Applied is { } applied
            ? await applied.AddToAsync(gitReview, proposal, charts, DescribeError, cancellationToken)
            : gitReview;
    }

    public bool ExceedsBulkChangeLimit(Proposal proposal) => RevisionEvaluation.Evaluate(CreateInput(proposal)).BulkRefusal is not null;

    private static bool IsInput(string path, ReleaseChange release) =>
        release.Inputs.Append(release.Location.Path).Any(input => $"{path}/".StartsWith($"{input}/", StringComparison.Ordinal));

    private static ImmutableArray<Finding> ListFindings(Proposal proposal, RevisionOutcome outcome)
    {
        List<Finding> findings = [.. proposal.Findings, .. outcome.ConflictErrors, .. outcome.RenameWarnings];
        if (outcome.BulkRefusal is { } refusal)
        {
            var location = new SourceLocation(proposal.Changes[0].Path, Line: 1, Column: 1);
            findings.Add(new(FindingSeverity.Warning, location, Field: "", $"{refusal}", BulkChangeLimit.Rule.Id));
        }

        return [.. findings];
    }

    /// <summary>A wider restriction can release a change that was merged earlier, and whose steps this review does not show.</summary>
    private string? DescribeReleasedChange(ClusterReview review) =>
        clusters.FindReport(review.Cluster)?.Blocker?.Kind is { } rule
        && (rule == ReconcileBlockers.WriteForbidden || rule == ReconcileBlockers.WriteRefused)
            ? $"whether {review.Cluster}, which is blocked by {rule.Id}, continues its earlier change"
            : null;

    private ImmutableArray<string> DescribeOtherShards(Proposal proposal)
    {
        const int MaxNames = 3;
        var otherShardClusters = proposal
            .Changes.Where(change => change.Manifest is not null && clusters.BelongsToAnotherShard(change.Cluster))
            .Select(change => change.Cluster)
            .ToList();
        if (otherShardClusters.Count == 0)
        {
            return [];
        }

        var names =
            string.Join(", ", otherShardClusters.Take(MaxNames))
            + (otherShardClusters.Count > MaxNames ? $" and {otherShardClusters.Count - MaxNames} more" : "");
        return
        [
            $"whether this repository may manage the clusters on other shards ({names}). "
                + "After the merge, the operator will not compare the plans for those clusters with this review",
        ];
    }

    /// <summary>A proposal holds only the changed and removed clusters. The other clusters do not affect the outcome.</summary>
    private RevisionInput CreateInput(Proposal proposal)
    {
        var existingClusterChanges = proposal
            .Changes.Where(change => change.Change != ManifestChangeKind.Added)
            .ToDictionary(change => change.Cluster);
        var previousManifests = proposal.Changes.Select(change => change.PreviousManifest).OfType<ClusterManifest>();
        return new([.. proposal.Changes.Select(change => change.Manifest).OfType<ClusterManifest>()], Findings: [])
        {
            Approvals = proposal.Approvals,
            PreviousManifests = previousManifests.ToDictionary(manifest => manifest.Key),
            ManagedPaths = existingClusterChanges.Values.ToDictionary(change => change.Cluster, string? (change) => change.Path),
            EntryPaths = existingClusterChanges.Values.ToDictionary(
                change => change.Cluster,
                change => change.RemovedEntryPath ?? change.Path
            ),
            ChangesExistingCluster = manifest => existingClusterChanges.ContainsKey(manifest.Key),
            Limit = limit,
            UsesWaves = waveReviewer.HasWaves,
        };
    }

    private ClusterReview DescribeChange(ProposedChange change, ClusterReview? plannedCluster, ChartEffect? chartEffect, bool isLive) =>
        (plannedCluster ?? new(change.Cluster, change.Change, change.Fields)) with
        {
            Change = change.Change,
            Fields = change.Fields,
            IsDeleted = isLive && clusters.FindReport(change.Cluster) is { IsDeleted: true },
            Location = change.Manifest?.Location,
            Error = chartEffect?.Error ?? plannedCluster?.Error,
            ChartManifest = chartEffect is { IsEmpty: false } ? chartEffect.Manifest : null,
        };

    private async Task<Dictionary<ClusterKey, ClusterReview>> PlanClustersAsync(
        ChangePlanner planner,
        Proposal proposal,
        ImmutableArray<ProposedChange> changes,
        ChartReview charts,
        CancellationToken cancellationToken
    )
    {
        var edits = changes.Where(change => change.PreviousManifest is not null);
        var objects = ProposedObjects.None.With(proposal.Prerequisites.Concat(charts.Prerequisites));
        var inputs = new PlanInputs
        {
            Baselines = new(edits.ToDictionary(change => change.Cluster, change => new Baseline(change.PreviousManifest!, change.Fields))),
            Statuses = clusters.Statuses,
            Objects = new(objects with { Removed = proposal.RemovedPrerequisites }, proposal.UnreadPrerequisitesReason),
            Links = proposal.Links,
            Windows = new(windows),
            Halts = clusters.Halts,
        };
        var source = new ManifestRevision(repositoryUrl, proposal.Head, mode) { Approvals = proposal.Approvals, IsProposal = true };
        var manifests = changes
            .Where(change => charts.Find(change.Cluster)?.CanBePlanned != false)
            .Select(change => change.Manifest)
            .OfType<ClusterManifest>();
        var restrictedManifests = proposal.RestrictedManifests.ExceptBy(changes.Select(change => change.Cluster), manifest => manifest.Key);
        var foreignClusters = clusters.FindOwnedByOthers(restrictedManifests);
        PlanRequest[] requests =
        [
            .. manifests.Select(manifest => new PlanRequest(manifest, source, inputs)),
            .. from manifest in restrictedManifests
            where !foreignClusters.ContainsKey(manifest.Key)
            select new PlanRequest(manifest, source with { ChecksOnlyRestrictions = true }, inputs),
        ];
        var reviews = await planner.PlanAsync(requests, cancellationToken);
        return reviews.ToDictionary(review => review.Cluster);
    }

    /// <returns>The message for the comment, or null if the error affects all clusters.</returns>
    private string? ReportClusterError(ClusterKey cluster, Exception error)
    {
        if (error is CommandException and not SecretsDeniedException)
        {
            return null;
        }

        // For an unexpected error, the comment shows only the exception type, because the message could contain sensitive data.
        LogNotPlanned(cluster, error);
        return error is StaleViewException or KubernetesCallException or SecretsDeniedException
            ? error.Message
            : $"internal error ({error.GetType().Name}). See the operator's log for details";
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Cluster}: cannot compute the plan for a pull request review")]
    private partial void LogNotPlanned(ClusterKey cluster, Exception error);
}
