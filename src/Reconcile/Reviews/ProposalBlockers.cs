using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>What keeps a pull request from being compared with its target.</summary>
public static class ProposalBlockers
{
    /// <summary>The branch and its target changed the same places.</summary>
    /// <remarks>Merge the target branch into this one, resolve the conflict, and push.</remarks>
    public static readonly BlockerRule MergeConflict = new("merge-conflict");

    /// <summary>The branch has no commit in common with its target.</summary>
    /// <remarks>Start the branch from the target branch.</remarks>
    public static readonly BlockerRule UnrelatedHistory = new("unrelated-history");

    /// <summary>The folder that the operator watches would be gone.</summary>
    /// <remarks>Keep it.</remarks>
    public static readonly BlockerRule PathMissing = new("path-missing");

    /// <summary>The folder that the operator watches would have no documents. That is treated as a mistake and changes nothing.</summary>
    /// <remarks>Leave at least one document in it.</remarks>
    public static readonly BlockerRule NoDocuments = new("no-documents");

    /// <summary>Kustomize cannot build the result of the merge.</summary>
    /// <remarks>Correct the file that the error names, and push again.</remarks>
    public static readonly BlockerRule BuildFailed = new("build-failed");

    /// <summary>The branch exceeds the limits for reading a repository.</summary>
    /// <remarks>Make it smaller.</remarks>
    public static readonly BlockerRule TooLarge = new("too-large");
}
