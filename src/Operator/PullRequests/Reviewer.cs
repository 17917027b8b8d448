using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.Planning.Charts;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.Repositories.Evaluation;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Operator.PullRequests;

/// <param name="Proposal">The reviewed changes, including the commits that the bulk change limit holds on the target branch.</param>
internal sealed record ReviewedProposal(Proposal Proposal, Review Review);

/// <summary>Collects the inputs of <see cref="ReviewBuilder"/> for a pull request, a merge queue entry or <c>plan --revision</c>.</summary>
/// <param name="mode">The repository's default drift mode, for manifests that do not specify one.</param>
internal sealed partial class Reviewer(
    string repositoryUrl,
    DriftMode mode,
    MaintenanceWindows windows,
    BulkChangeLimit limit,
    WaveReviewer waveReviewer,
    ILiveClusters clusters,
    Proposals proposals,
    ReviewBuilder builder,
    ILogger<Reviewer> logger,
    ChartReviewer? chartReviewer = null
)
{
    public ChartReviewer? Charts => chartReviewer;

    public async Task<ReviewedProposal> ReviewAsync(Proposal ownProposal, ReviewOptions options, CancellationToken cancellationToken)
    {
        string? DescribeError(ClusterKey cluster, Exception error) =>
            cancellationToken.IsCancellationRequested ? null : ReportClusterError(cluster, error);
        var isLive = options.OfflineReason is null;
        var admitted = ownProposal.Blocker is null ? await clusters.ReadAdmittedRevisionAsync(cancellationToken) : new(Value: null);
        var proposal = IncludeHeldChanges(ownProposal, admitted.Value);
        var definedClusters = proposal.Changes.Select(change => change.Manifest).OfType<ClusterManifest>();
        var conflicts = isLive ? clusters.FindOwnedByOthers(definedClusters) : ImmutableDictionary<ClusterKey, string>.Empty;
        var outcome = RevisionEvaluation.Evaluate(CreateInput(proposal) with { Conflicts = conflicts });
        var rollout = await waveReviewer.ForecastRolloutAsync(proposal, isLive, cancellationToken);
        var charts = chartReviewer is null
            ? new(RenderedChange.Empty, Effects: [])
            : await chartReviewer.ReviewAsync(proposal, options.OfflineReason, DescribeError, cancellationToken);
        var rendered = charts.Change;

        // Chart changes bypass waves and the bulk change limit, so only the plans include them.
        var changes = ProposedChanges.AddChartEffects(
            proposal.Changes.RemoveAll(change => conflicts.ContainsKey(change.Cluster)),
            charts.Effects
        );
        var clusterChanges = isLive
            ? ListLiveChanges(proposal, changes, charts)
            : [.. changes.Select(change => new ClusterChange(DescribeChange(change, charts)))];
        var gitChanges = new ChangeSet
        {
            TotalClusterCount = proposal.TotalClusters,
            Clusters = clusterChanges,
            Planner = new(clusters.PlanAsync, DescribeError),
            ListUnchangedManifests = () => ExceptForeign(rendered.After.Manifests.Manifests),
            UnreadClusters = proposal.InvalidClusters,
            Findings = ListFindings(proposal, outcome),
            SkippedChecks = [.. ListSkippedChecks(proposal, clusterChanges, admitted.AbsenceReason, isLive)],
        };
        ChangeSet[] changeSets = [charts.AddTo(gitChanges)];
        if (chartReviewer?.Applied is { } applied)
        {
            // A removed manifest leaves no orphan if an object takes over its cluster.
            var appliedChanges = await applied.ReadChangesAsync(proposal, rendered, isLive, DescribeError, cancellationToken);
            var appliedClusters = appliedChanges.Clusters.Select(change => change.Review.Cluster).ToHashSet();
            var remainingChanges = clusterChanges.RemoveAll(change => appliedClusters.Contains(change.Review.Cluster));
            var remainingCount = proposal.TotalClusters - (clusterChanges.Length - remainingChanges.Length);
            changeSets = [changeSets[0] with { Clusters = remainingChanges, TotalClusterCount = remainingCount }, appliedChanges];
        }

        var reportedProposal = proposal with { UnreadPaths = [.. rendered.UnconsumedPaths] };
        var merge = new MergeFacts(reportedProposal, outcome.BulkRefusal?.Reason ?? rollout.BlockedReason, rollout.Lines);
        return new(proposal, await builder.BuildAsync(changeSets, merge, options with { Account = clusters.Account }, cancellationToken));
    }

    /// <summary>If the bulk change limit holds the target branch, the merge applies or holds those changes with the proposal's.</summary>
    private Proposal IncludeHeldChanges(Proposal proposal, string? admittedRevision)
    {
        if (admittedRevision is null || admittedRevision == proposal.Target)
        {
            return proposal;
        }

        var unappliedChanges = proposals.CompareRevisions(admittedRevision, proposal.Target);
        var isHeld = unappliedChanges is not null && RevisionEvaluation.Evaluate(CreateInput(unappliedChanges)).BulkRefusal is not null;
        return isHeld ? proposals.IncludeChangesSince(admittedRevision, proposal) : proposal;
    }

    private IEnumerable<string> ListSkippedChecks(
        Proposal proposal,
        ImmutableArray<ClusterChange> changes,
        string? unreadRecordsReason,
        bool isLive
    )
    {
        string?[] checks =
        [
            .. proposal.UncheckedEdits,
            .. isLive ? [] : proposal.PasswordChecks,
            .. changes.Where(change => change.ChecksOnlyRestrictions).Select(change => DescribeReleasedChange(change.Review)),
            .. isLive ? DescribeOtherShards(proposal) : [],
            isLive || proposal.RestrictedManifests.IsEmpty ? null : "whether the pods of unchanged clusters can still restart",
            unreadRecordsReason is null ? null : $"whether the target branch is held or was force-pushed: {unreadRecordsReason}",
            changes.All(change => change.ChecksOnlyRestrictions) ? null : waveReviewer.SkippedCheck,
        ];
        return checks.OfType<string>();
    }

    private IEnumerable<ClusterManifest> ExceptForeign(IReadOnlyList<ClusterManifest> manifests) =>
        manifests.ExceptBy(clusters.FindOwnedByOthers(manifests).Keys, manifest => manifest.Key);

    private static bool MovesToGit(ProposedChange change) =>
        change.Change == ManifestChangeKind.Added
        && change.Manifest?.Annotations.GetValueOrDefault(AppliedSource.Annotation) == AppliedSource.Git;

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

        var names = ShortList.Join(otherShardClusters, MaxNames);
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
            ChangesExistingCluster = manifest => existingClusterChanges.ContainsKey(manifest.Key) && clusters.MayHaveExisted(manifest.Key),
            MayHaveExisted = clusters.MayHaveExisted,
            Limit = limit,
            UsesWaves = waveReviewer.HasWaves,
        };
    }

    private static ClusterReview DescribeChange(ProposedChange change, ChartReview charts) =>
        new(change.Cluster, change.Change, change.Fields, Error: charts.Find(change.Cluster)?.Error)
        {
            Location = change.Manifest?.Location,
            ChartManifest = charts.Find(change.Cluster) is { IsEmpty: false } effect ? effect.Manifest : null,
        };

    /// <summary>Requests a plan for each changed cluster, and for each unchanged cluster that a changed object restricts.</summary>
    private ImmutableArray<ClusterChange> ListLiveChanges(Proposal proposal, ImmutableArray<ProposedChange> changes, ChartReview charts)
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
        var restrictedManifests = proposal.RestrictedManifests.ExceptBy(changes.Select(change => change.Cluster), manifest => manifest.Key);
        return
        [
            .. from change in changes
            let review = DescribeChange(change, charts) with
            {
                IsDeleted = clusters.FindReport(change.Cluster) is { IsDeleted: true },
                Move = MovesToGit(change) ? "moves to Git" : null,
            }
            let canBePlanned = change.Manifest is not null && charts.Find(change.Cluster)?.CanBePlanned != false
            select new ClusterChange(review, canBePlanned ? new(change.Manifest!, source, inputs) : null),
            .. from manifest in ExceptForeign([.. restrictedManifests])
            let request = new PlanRequest(manifest, source with { ChecksOnlyRestrictions = true }, inputs)
            select new ClusterChange(new(manifest.Key, ManifestChangeKind.Changed, Fields: []), request),
        ];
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
