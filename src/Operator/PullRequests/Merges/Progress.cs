using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Objects.Pods;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests.Merges;

/// <summary>Determines the rollout progress of a merged pull request from the cluster reports.</summary>
/// <param name="review">The review from before the merge, or null if it is not available.</param>
internal sealed class Progress(
    GitMirror mirror,
    Proposals proposals,
    ILiveClusters clusters,
    Review? review,
    MergeHistory history,
    DateTimeOffset now
)
{
    private static readonly TimeSpan UsualStartTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan HealthPatience = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan LongTaskPatience = TimeSpan.FromHours(2);

    /// <summary>True if the commit also changes an object that another tool applies, such as a quota in the clusters' namespace.</summary>
    private bool _awaitsObjects;

    /// <summary>The clusters that change only when another tool installs a Helm release of the merge.</summary>
    public required IReadOnlyList<ClusterKey> ChartClusters { get; init; }

    /// <param name="proposal">The changes of the merge, with the manifests from the merge commit.</param>
    public MergeProgress Evaluate(string mergeCommit, Proposal proposal)
    {
        var revision = clusters.AppliedRevision;
        var errors = proposal.Findings.RemoveAll(finding => finding.Severity != FindingSeverity.Error);
        var chartProgress = ChartClusters.Select(cluster => new ClusterProgress(cluster, ProgressStage.FollowsChart));
        if (revision is null || !mirror.RevisionContainsCommit(revision, mergeCommit))
        {
            var unseenProgress = proposal.Changes.Select(change => new ClusterProgress(change.Cluster, ProgressStage.NotYetSeen));
            return new(mergeCommit, [.. unseenProgress.UnionBy(chartProgress, item => item.Cluster)])
            {
                Blocker = proposal.Blocker?.Cause,
                Errors = errors,
            };
        }

        var namespaces = proposal.Changes.Select(change => change.Cluster.Namespace).ToHashSet();
        _awaitsObjects = proposal.Prerequisites.Any(item => item.Namespace is null or "" || namespaces.Contains(item.Namespace));
        var manifests = proposals.ReadManifests(revision);
        var files = proposal.Changes.Select(change => manifests.GetValueOrDefault(change.Cluster)?.Files).OfType<ManifestFiles>();
        var lastCommitsByFiles = mirror.FindLastChanges(revision, files);
        var results = proposal
            .Changes.Select(change =>
                KeepFinalResult(
                    change,
                    EvaluateCluster(change, mergeCommit, revision, manifests.GetValueOrDefault(change.Cluster), lastCommitsByFiles)
                )
            )
            .ToList();
        var clusterProgress = results.Select(result => result.Progress);

        // The merge of an approval is not done while the chart that needs the approval may still be pending.
        var trackedProgress = clusterProgress.Where(item => item.Stage != ProgressStage.Done || !ChartClusters.Contains(item.Cluster));
        var progress = new MergeProgress(mergeCommit, [.. trackedProgress.UnionBy(chartProgress, item => item.Cluster)])
        {
            Errors = proposals.FindRemainingErrors(proposal, revision),
            IsInvalid = proposal.Blocker is not null || !errors.IsEmpty,
        };
        if (progress.Done)
        {
            results.ForEach(result => history.Results.TryAdd(result.Progress.Cluster, result));
        }

        return progress;
    }

    /// <summary>
    /// Returns the result that the comment or the status has already published. A status can also cover earlier commits of the same poll,
    /// and then waits for their changes too.
    /// </summary>
    private (string Scope, ClusterProgress Progress) KeepFinalResult(ProposedChange change, ClusterProgress progress)
    {
        var scope = ContentDigest.Compute(change.Fields.Select(field => field.Path));
        var hasResult = history.Results.TryGetValue(change.Cluster, out var result);
        return hasResult && (result.Scope == scope || progress.IsFinished) ? result : (scope, progress);
    }

    /// <summary>A server that has loaded a change can still fail its health checks, which need some time to notice.</summary>
    private ClusterProgress HoldUntilHealthy(ClusterProgress progress)
    {
        var report = progress.Stage == ProgressStage.Done ? clusters.FindReport(progress.Cluster) : null;
        if (report is null)
        {
            return progress;
        }

        var conditions = report.Checks.Where(outcome => !outcome.Check.IsAdvisory).Select(outcome => outcome.Condition).ToList();
        if (conditions.Find(condition => condition.Status == false && condition.Since >= history.SeenAt) is { } failure)
        {
            return progress with { Stage = DecideFailure(failure.Since, PodLimits.BlockerPatience), Step = failure.Message };
        }

        // An older failure or a check that cannot run is not the commit's fault, but prevents a success.
        var openCheck = conditions.Find(condition => condition.Status != true);
        if (openCheck is null && !report.Health.Any(result => !result.Check.IsAdvisory && result.IsPending))
        {
            return progress;
        }

        return HasLasted(report.Since, HealthPatience)
            ? progress with
            {
                Caveat = "not confirmed as healthy",
                Step = openCheck?.Message,
            }
            : progress with
            {
                Stage = ProgressStage.Underway,
                Step = "waiting for the health checks",
            };
    }

    /// <param name="latestManifest">The cluster's manifest at the applied revision, or null if that revision has no valid manifest.</param>
    /// <param name="lastCommitsByFiles">The last commit that changed each manifest.</param>
    private ClusterProgress EvaluateCluster(
        ProposedChange change,
        string mergeCommit,
        string revision,
        ClusterManifest? latestManifest,
        ImmutableDictionary<ManifestFiles, string> lastCommitsByFiles
    )
    {
        if (change.Manifest is not { } manifest)
        {
            return new(change.Cluster, GetRemovalStage(change.Cluster, latestManifest));
        }

        // An invalid manifest in a later commit does not supersede the merged manifest, which remains in effect.
        var effectiveFields = latestManifest is null
            ? change.Fields
            : ListEffectiveChanges(change.Fields, manifest, latestManifest.WithLastKnownGood(manifest));
        bool IsWithdrawn() => latestManifest is null && proposals.IsWithdrawn(revision, change.Cluster);
        if (effectiveFields.IsEmpty || IsWithdrawn())
        {
            return new(change.Cluster, ProgressStage.Superseded);
        }

        if (clusters.BelongsToAnotherShard(change.Cluster))
        {
            return new(change.Cluster, ProgressStage.OfAnotherShard);
        }

        var ownProgress = EvaluateOwnCluster(change with { Fields = effectiveFields }, latestManifest, lastCommitsByFiles);
        var progress = HoldUntilResumed(HoldUntilHealthy(ownProgress), effectiveFields, latestManifest ?? manifest);
        var latestFields = latestManifest?.WithLastKnownGood(manifest).Fields ?? manifest.Fields;
        if (ChangesSettings(FieldChange.Compare(manifest.Fields, latestFields)))
        {
            var isFullyInEffect = !ChangesSettings(change.Fields.Except(effectiveFields));
            return EvaluateOvertaken(progress, mergeCommit, manifest.Files, isFullyInEffect);
        }

        RecordProblems(progress);
        return progress;
    }

    private void RecordProblems(ClusterProgress progress)
    {
        // A pod that stays unready reports no failure, but a later commit may still be its fix.
        var report = clusters.FindReport(progress.Cluster);
        var hasSlowMember = report?.Members.Any(member => !member.Healthy && now - member.Since > UsualStartTime) == true;
        if (report is { Wait.HasFailingPod: true } || hasSlowMember || progress.Stage is ProgressStage.Stopped or ProgressStage.Failed)
        {
            history.RanWell[progress.Cluster] = false;
        }
        else if (progress is { Stage: ProgressStage.Underway or ProgressStage.Done, Blocker: null })
        {
            history.RanWell.TryAdd(progress.Cluster, true);
        }
    }

    /// <param name="progress">The progress of the later commit that has changed the cluster again.</param>
    private ClusterProgress EvaluateOvertaken(ClusterProgress progress, string mergeCommit, ManifestFiles files, bool isFullyInEffect)
    {
        var isLaterCommitHeld =
            progress.Blocker is { } blocker && (blocker.Kind == ReconcileBlockers.WorseThanReviewed || blocker.NeedsApproval());
        var report = clusters.FindReport(progress.Cluster);
        var isLaterCommitStopped = isLaterCommitHeld || report?.Phase == ClusterPhase.Refused;
        if (isLaterCommitStopped && progress.Stage != ProgressStage.Underway)
        {
            var ownRevision = mirror.FindLastChanges(mergeCommit, [files]).GetValueOrDefault(files, mergeCommit);
            if (report?.CompletedRevision == ownRevision)
            {
                var caveat = history.RanWell.GetValueOrDefault(progress.Cluster, true) ? null : "a later commit may be its fix";
                return new(progress.Cluster, ProgressStage.Done, progress.Summary) { Caveat = caveat };
            }

            // A refusal may concern this commit's own change, so only a hold is certain to belong to the later commit.
            if (isLaterCommitHeld)
            {
                return progress with { Stage = ProgressStage.Stopped, WaitCause = "a later commit is on hold" };
            }
        }

        // After a problem, the later commit may be a fix, without which this commit must not be promoted.
        var mayNeedLaterCommit = !isFullyInEffect || !history.RanWell.GetValueOrDefault(progress.Cluster);
        return progress with { Caveat = progress.Caveat ?? (mayNeedLaterCommit ? "changed again by a later commit" : null) };
    }

    /// <summary>A manual edit is committed during a suspension, which usually ends soon. A cluster can hibernate for months.</summary>
    private static ClusterProgress HoldUntilResumed(ClusterProgress progress, ImmutableArray<FieldChange> changes, ClusterManifest manifest)
    {
        if (progress.Stage != ProgressStage.Suspended || !ChangesSettings(changes))
        {
            return progress;
        }

        var waiting = progress with { Stage = ProgressStage.Stopped, Step = "the cluster is suspended" };
        return manifest.IsSuspended ? waiting : progress with { Caveat = "not updated" };
    }

    private static bool ChangesSettings(IEnumerable<FieldChange> changes) =>
        changes.Any(field => ClusterManifest.IsDesiredField(field.Path) && !ClusterManifest.IsSuspendField(field.Path));

    private ClusterProgress EvaluateOwnCluster(
        ProposedChange change,
        ClusterManifest? latestManifest,
        ImmutableDictionary<ManifestFiles, string> lastCommitsByFiles
    )
    {
        var report = clusters.FindReport(change.Cluster);
        if (report is null)
        {
            return new(change.Cluster, ProgressStage.NotYetSeen);
        }

        if (report.Blocker is { RefusesManifest: true } hold && hold.Kind == ReconcileBlockers.WorseThanReviewed)
        {
            // The report describes the manifest from before the merge, which remains in effect.
            return new(change.Cluster, ProgressStage.Failed, report.Summary, Blocker: hold, WorseThanReviewed: true);
        }

        var isReportCurrent = latestManifest is null || report.Revision == lastCommitsByFiles.GetValueOrDefault(latestManifest.Files);
        if (ChangeControlBlockers.Contains(report.Blocker?.Rule))
        {
            // The change is only postponed, for example by a maintenance window. The review predicted this delay, so do not set
            // WorseThanReviewed. The steps of an older commit do not apply this pull request.
            return new(
                change.Cluster,
                GetPostponedStage(report),
                report.Summary,
                Remaining: isReportCurrent ? report.Remaining : [],
                Blocker: report.Blocker
            );
        }

        // A failed pass prevents any progress, even if the cluster still uses an older commit because it waits for its wave.
        var hasPassFailed = report.Blocker?.Kind == ReconcileBlockers.PassFailed;
        return isReportCurrent || hasPassFailed ? EvaluateReport(change, report) : new(change.Cluster, ProgressStage.NotYetSeen);
    }

    /// <summary>
    /// Returns the pull request's changes that no later commit has replaced. The changes to a selected resource, such as a rule, count as
    /// one change, because the operator loads or skips the resource as a whole. Labels and approvals count only if the pull request changes
    /// nothing else.
    /// </summary>
    private static ImmutableArray<FieldChange> ListEffectiveChanges(
        ImmutableArray<FieldChange> changes,
        ClusterManifest mergedManifest,
        ClusterManifest newestManifest
    )
    {
        bool IsStillCurrent(FieldChange change) =>
            mergedManifest.Fields.GetValueOrDefault(change.Path) == newestManifest.Fields.GetValueOrDefault(change.Path);

        var specChanges = changes.RemoveAll(change => !ClusterManifest.IsDesiredField(change.Path));
        var relevantChanges = specChanges.IsEmpty ? changes : specChanges;
        var changesByResourceOrPath = relevantChanges.GroupBy(change => change.Resource ?? change.Path);
        return [.. changesByResourceOrPath.Where(group => group.All(IsStillCurrent)).SelectMany(group => group)];
    }

    private ProgressStage GetRemovalStage(ClusterKey cluster, ClusterManifest? latestManifest)
    {
        if (latestManifest is not null)
        {
            return ProgressStage.Superseded;
        }

        return clusters.FindReport(cluster) is null or { Phase: ClusterPhase.Orphaned }
            ? ProgressStage.Unmanaged
            : ProgressStage.NotYetSeen;
    }

    private ProgressStage GetPostponedStage(ClusterReport report)
    {
        var rule = report.Blocker!.Kind;
        if (rule == ChangeControlBlockers.RolloutStopped || rule == ChangeControlBlockers.TooManyChanged)
        {
            return GetBlockedStage(report.BlockedSince);
        }

        return rule == ChangeControlBlockers.WaveNotStarted ? ProgressStage.Underway : ProgressStage.Stopped;
    }

    private ProgressStage GetBlockedStage(DateTimeOffset? since) =>
        DecideFailure(since, _awaitsObjects ? PodLimits.Provisioning : PodLimits.BlockerPatience);

    private ProgressStage DecideFailure(DateTimeOffset? since, TimeSpan patience, ProgressStage stageUntilThen = ProgressStage.Stopped) =>
        HasLasted(since, patience) ? ProgressStage.Failed : stageUntilThen;

    private ProgressStage GetUnfinishedStage(ClusterReport report)
    {
        var stepPatience = report.Wait.IsLongTask ? LongTaskPatience : PodLimits.Provisioning;
        return report switch
        {
            { Phase: ClusterPhase.Refused } when !_awaitsObjects => ProgressStage.Failed,
            { Wait.UnboundClaim: not null } => DecideFailure(report.StepSince ?? report.BlockedSince, PodLimits.Provisioning),
            { Phase: ClusterPhase.Progressing } => DecideFailure(report.StepSince, stepPatience, ProgressStage.Underway),
            _ => GetBlockedStage(report.BlockedSince),
        };
    }

    private bool HasLasted(DateTimeOffset? since, TimeSpan duration) => now - since >= duration && now - history.SeenAt >= duration;

    private ClusterProgress EvaluateReport(ProposedChange change, ClusterReport report)
    {
        var skipReason = SkippedByChange.FindEditedResources(change.Fields, report.Skipped).FirstOrDefault()?.Message;
        var forecast = FindPlanIfInactive(change.Cluster, report);
        var stopReason = skipReason ?? FindStopReason(forecast) ?? report.Outage?.Message;
        var isSuspended = report.Phase == ClusterPhase.Suspended || forecast?.Verdict == PlanVerdict.Suspended;
        if (!report.IsAtRest && !isSuspended && !IsLoadedDespiteBlocker(change, report))
        {
            return EvaluateUnfinishedCluster(change, report, stopReason);
        }

        if (stopReason is not null)
        {
            return new(change.Cluster, GetBlockedStage(report.PhaseTextSince), report.Summary, stopReason);
        }

        return new(change.Cluster, isSuspended ? ProgressStage.Suspended : ProgressStage.Done, report.Summary)
        {
            Caveat = report.IsAtRest || isSuspended ? null : "blocked for another reason",
        };
    }

    /// <summary>
    /// A cluster that is hibernating or in report mode is at rest even if it has not accepted its manifest. Only its plan shows that.
    /// </summary>
    private PlanForecast? FindPlanIfInactive(ClusterKey cluster, ClusterReport report)
    {
        var isBlockedOrDown = report.Blocker is not null || !report.Members.Any(member => member.Healthy);
        return report.IsAtRest && isBlockedOrDown ? clusters.FindCurrentPlan(cluster) : null;
    }

    /// <summary>A server reloads its rules and monitors even while the restart for an earlier commit is blocked.</summary>
    private static bool IsLoadedDespiteBlocker(ProposedChange change, ClusterReport report)
    {
        var activeResources = report.SelectedResources.Where(resource => resource.IsActive).Select(resource => resource.Name);
        return ClusterOutcomes.IsBlocked(report) && !change.Fields.Select(field => field.Resource).Except(activeResources).Any();
    }

    private static string? FindStopReason(PlanForecast? forecast) =>
        forecast?.Verdict switch
        {
            PlanVerdict.Refused or PlanVerdict.Unknown => forecast.Stop?.Reason,
            PlanVerdict.Waits => "the change is on hold, and report mode prevents the repairs that would let it continue",
            _ => null,
        };

    private ClusterProgress EvaluateUnfinishedCluster(ProposedChange change, ClusterReport report, string? stopReason)
    {
        var clusterReview = review?.Clusters.FirstOrDefault(cluster => cluster.Cluster == change.Cluster);
        var stage = GetUnfinishedStage(report);
        var isPredicted = clusterReview?.Plan is { StopsAtExistingBlocker: true, Stop: { } stop } && stop.Kind == report.Blocker?.Kind;
        var mayStop = isPredicted || clusterReview?.Plan is { HasPrerequisites: true };
        var isUnexpected = stage != ProgressStage.Underway && !mayStop && clusterReview is not null && clusterReview.Verdict.AllowsMerge();
        return new(
            change.Cluster,
            stage,
            report.Summary,
            report.CurrentStep ?? stopReason,
            report.Remaining,
            report.Blocker,
            WorseThanReviewed: isUnexpected || report.Blocker?.Kind == ReconcileBlockers.WorseThanReviewed
        )
        {
            WaitCause = report.Wait.VolumeMessage ?? report.Blocker?.Reason,
        };
    }
}
