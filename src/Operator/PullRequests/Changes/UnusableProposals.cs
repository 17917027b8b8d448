using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests.Changes;

/// <summary>Explains why a pull request cannot be merged or read.</summary>
internal static class UnusableProposals
{
    public static ReviewBlocker CreateMergeBlocker(MergeOutcome failedMerge) =>
        failedMerge switch
        {
            MergeOutcome.Conflict conflict => new(
                ProposalBlockers.MergeConflict,
                "The branch has merge conflicts with the target branch",
                "Merge the target branch into this branch, resolve the conflicts, and push",
                conflict.Paths
            ),
            MergeOutcome.TooLarge tooLarge => CreateSizeBlocker(tooLarge.Message),
            MergeOutcome.Unrelated => new(
                ProposalBlockers.UnrelatedHistory,
                "The branch has no common history with the target branch",
                "Recreate the branch from the target branch",
                []
            ),
            _ => throw new InvalidOperationException("Unknown merge outcome"),
        };

    public static ReviewBlocker? FindReadBlocker(RevisionFiles files) =>
        files switch
        {
            RevisionFiles.PathMissing missing => new ReviewBlocker(
                ProposalBlockers.PathMissing,
                missing.Message.TrimEnd('.'),
                "Restore the folder that the operator watches",
                []
            ),
            RevisionFiles.Empty empty => new ReviewBlocker(
                ProposalBlockers.NoManifests,
                empty.Message.TrimEnd('.'),
                "Keep at least one YAML file in the folder that the operator watches",
                []
            ),
            RevisionFiles.TooLarge tooLarge => CreateSizeBlocker(tooLarge.Message),
            RevisionFiles.BuildFailed { Error: var error } => new ReviewBlocker(
                ProposalBlockers.BuildFailed,
                $"{error.Location}: {error.Message.TrimEnd('.')}",
                "Correct the error and push again. If you merge now, the operator cannot update any cluster until the build is fixed",
                []
            ),
            _ => null,
        };

    public static ReviewBlocker CreateSizeBlocker(string message) =>
        new(ProposalBlockers.TooLarge, message.TrimEnd('.'), "Reduce the size of the pull request", []);
}
