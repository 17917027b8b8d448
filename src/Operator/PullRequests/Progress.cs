using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Determines the rollout progress of a merged pull request from the cluster reports.</summary>
/// <param name="review">The review from before the merge, or null if it is not available.</param>
internal sealed class Progress(GitMirror mirror, Proposals documents, ILiveClusters clusters, Review? review)
{
    /// <param name="merged">The changes of the merge, with the manifests from the merge commit.</param>
    public MergeProgress Evaluate(string mergeCommit, Proposal merged)
    {
        if (clusters.Followed is not { } followed || !mirror.Contains(followed, mergeCommit))
        {
            return new(mergeCommit, [.. merged.Changes.Select(change => new ClusterProgress(change.Cluster, ProgressStage.NotYetSeen))]);
        }

        var newest = documents.At(followed);
        var files = merged.Changes.Select(change => newest.GetValueOrDefault(change.Cluster)?.Files).OfType<ManifestFiles>();
        var commits = mirror.LastCommitsThatChanged(followed, files);
        return new(
            mergeCommit,
            [.. merged.Changes.Select(change => Evaluate(change, followed, newest.GetValueOrDefault(change.Cluster), commits))]
        )
        {
            Errors = documents.ErrorsLeft(merged, followed),
        };
    }

    /// <param name="newest">The cluster's manifest at the applied revision, or null if that revision has no valid manifest.</param>
    /// <param name="commits">The last commit that changed each manifest.</param>
    private ClusterProgress Evaluate(
        ProposedChange change,
        string followed,
        ClusterDocument? newest,
        ImmutableDictionary<ManifestFiles, string> commits
    )
    {
        if (change.Document is not { } document)
        {
            return new(change.Cluster, StageOfRemoved(change.Cluster, newest));
        }

        // An invalid manifest in a later commit does not supersede the merged manifest, which remains in effect.
        var isSuperseded = newest?.DiffersFrom(document) ?? documents.IsWithdrawn(followed, change.Cluster);
        if (isSuperseded)
        {
            return new(change.Cluster, ProgressStage.Superseded);
        }

        if (clusters.BelongsToAnotherShard(change.Cluster))
        {
            return new(change.Cluster, ProgressStage.OfAnotherShard);
        }

        if (clusters.Report(change.Cluster) is not { } report)
        {
            return new(change.Cluster, ProgressStage.NotYetSeen);
        }

        if (AdmissionBlockers.IsOne(report.Blocker?.Rule))
        {
            // The change is only postponed, for example by a maintenance window. The review predicted this delay, so do not set
            // WorseThanReviewed.
            return new(
                change.Cluster,
                StageOfPostponed(report.Blocker!),
                report.Summary,
                Remaining: report.Remaining,
                Blocker: report.Blocker
            );
        }

        return newest is null || report.Revision == commits.GetValueOrDefault(newest.Files)
            ? Evaluate(change, report)
            : new(change.Cluster, ProgressStage.NotYetSeen);
    }

    private ProgressStage StageOfRemoved(ClusterKey cluster, ClusterDocument? newest)
    {
        if (newest is not null)
        {
            return ProgressStage.Superseded;
        }

        return clusters.Report(cluster) is null or { Phase: ClusterPhase.Orphaned } ? ProgressStage.Unmanaged : ProgressStage.NotYetSeen;
    }

    private static ProgressStage StageOfPostponed(Blocker blocker) =>
        blocker.Kind == AdmissionBlockers.WaveNotBegun ? ProgressStage.Underway : ProgressStage.Stopped;

    private ClusterProgress Evaluate(ProposedChange change, ClusterReport report)
    {
        var leftOut = SkippedByChange.FindEdited(change.Fields, report.LeftOut).FirstOrDefault();
        var stage = report.Phase switch
        {
            ClusterPhase.Converged => leftOut is null ? ProgressStage.Done : ProgressStage.Stopped,
            ClusterPhase.Progressing => ProgressStage.Underway,
            _ => ProgressStage.Stopped,
        };
        var reviewed = review?.Clusters.FirstOrDefault(cluster => cluster.Cluster == change.Cluster)?.Plan?.Verdict;
        var wasFine = reviewed is PlanVerdict.Changes or PlanVerdict.NothingToDo;
        return new(
            change.Cluster,
            stage,
            report.Summary,
            report.CurrentStep ?? leftOut?.Message,
            report.Remaining,
            report.Blocker,
            WorseThanReviewed: report.Blocker?.Rule == ReconcileBlockers.WorseThanReviewed.Id || (stage == ProgressStage.Stopped && wasFine)
        );
    }
}
