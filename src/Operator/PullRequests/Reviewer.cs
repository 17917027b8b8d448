using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Writing;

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
    ILogger<Reviewer> logger
)
{
    /// <param name="offlineReason">The reason why live state must not be used, or null if it may be used.</param>
    public async Task<Review> ReviewAsync(Proposal proposal, string? offlineReason, CancellationToken cancellationToken)
    {
        var canUseLiveState = offlineReason is null;
        var definedClusters = proposal.Changes.Where(change => change.Manifest is not null).Select(change => change.Cluster);
        var conflicts = canUseLiveState ? clusters.FindOwnedByOthers(definedClusters) : ImmutableDictionary<ClusterKey, string>.Empty;
        var reviews = ImmutableArray.CreateBuilder<ClusterReview>();
        foreach (var change in proposal.Changes.Where(change => !conflicts.ContainsKey(change.Cluster)))
        {
            reviews.Add(await ReviewClusterAsync(proposal, change, canUseLiveState, cancellationToken));
        }

        var outcome = RevisionEvaluation.Evaluate(CreateInput(proposal) with { Conflicts = conflicts });
        var rolloutForecast = await waveReviewer.ForecastRolloutAsync(proposal, canUseLiveState, cancellationToken);
        return new()
        {
            Head = proposal.Head,
            TotalClusterCount = proposal.TotalClusters,
            Clusters = reviews.ToImmutable(),
            Findings = ListFindings(proposal, outcome),
            HoldReason = outcome.BulkRefusal?.Reason ?? rolloutForecast.BlockedReason,
            Waves = rolloutForecast.Lines,
            SkippedChecks = canUseLiveState ? DescribeOtherShards(proposal) : [],
            ExistingErrorCount = proposal.ErrorsBefore,
            Blocker = proposal.Blocker,
            MissingLiveStateReason = offlineReason,
        };
    }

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

    private async Task<ClusterReview> ReviewClusterAsync(
        Proposal proposal,
        ProposedChange change,
        bool canUseLiveState,
        CancellationToken cancellationToken
    )
    {
        var review = new ClusterReview(change.Cluster, change.Change, change.Fields);
        if (change.Manifest is not { } manifest)
        {
            return review;
        }

        review = review with { Location = manifest.Location };
        if (!canUseLiveState)
        {
            return review;
        }

        try
        {
            return await AddLivePlanAsync(review, proposal, change, manifest, cancellationToken);
        }
        catch (Exception error) when (AffectsOnlyOneCluster(error) && !cancellationToken.IsCancellationRequested)
        {
            // A failure for one cluster must not prevent planning the other clusters. For an unexpected error, the comment shows only the
            // exception type, because the message could contain sensitive data.
            LogNotPlanned(change.Cluster, error);
            return review with
            {
                Error = error is StaleViewException or KubernetesCallException or SecretsDeniedException
                    ? error.Message
                    : $"internal error ({error.GetType().Name}). See the operator's log for details",
            };
        }
    }

    private static bool AffectsOnlyOneCluster(Exception error) => error is SecretsDeniedException or not CommandException;

    private async Task<ClusterReview> AddLivePlanAsync(
        ClusterReview review,
        Proposal proposal,
        ProposedChange change,
        ClusterManifest manifest,
        CancellationToken cancellationToken
    )
    {
        var manifestRevision = new ManifestRevision(repositoryUrl, proposal.Head, mode)
        {
            Approvals = proposal.Approvals,
            IsProposal = true,
            Note = windows.FindDenial(change.Cluster)?.Reason,
        };
        var (forecast, drifts) = await clusters.PlanAsync(manifest, manifestRevision, cancellationToken);
        var reviewWithSkippedResources = await AddSkippedResourcesAsync(review, change, forecast, manifestRevision, cancellationToken);
        PlanForecast? forecastAfterApproval = null;
        if (forecast.Stop?.Approval is { } approval)
        {
            (forecastAfterApproval, _) = await clusters.PlanAsync(WithApproval(manifest, approval), manifestRevision, cancellationToken);
        }

        // The differences that the pull request itself introduces are not drift.
        var driftFacts = drifts.Select(drift => drift.Fact).Where(fact => fact.IsDrift);
        return reviewWithSkippedResources with { Plan = forecast, PlanAfterApproval = forecastAfterApproval, Drift = [.. driftFacts] };
    }

    /// <summary>
    /// Adds the monitors, rules and other selected resources that the cluster would skip as a result of the change. The method compares
    /// the plans with and without the change. The cluster's current report is not a reliable baseline, because the cluster may be on an
    /// older commit or belong to another shard.
    /// </summary>
    private async Task<ClusterReview> AddSkippedResourcesAsync(
        ClusterReview review,
        ProposedChange change,
        PlanForecast forecast,
        ManifestRevision manifestRevision,
        CancellationToken cancellationToken
    )
    {
        if (forecast.Skipped.IsEmpty || change.PreviousManifest is null)
        {
            return review with { Skipped = forecast.Skipped };
        }

        var (baselineForecast, _) = await clusters.PlanAsync(change.PreviousManifest, manifestRevision, cancellationToken);
        if (baselineForecast is { Verdict: PlanVerdict.Unknown, Stop: { } failure })
        {
            return review with { Error = failure.Reason };
        }

        return review with
        {
            Skipped = SkippedByChange.FindNewlySkippedResources(change.Fields, baselineForecast.Skipped, forecast.Skipped),
        };
    }

    private static ClusterManifest WithApproval(ClusterManifest manifest, string approval) =>
        manifest with
        {
            Annotations = manifest.Annotations.SetItem(
                ClusterManifest.ApprovalAnnotation,
                string.Join(' ', manifest.Approvals.Append(approval))
            ),
        };

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Cluster}: cannot compute the plan for a pull request review")]
    private partial void LogNotPlanned(ClusterKey cluster, Exception error);
}
