using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git;

/// <summary>Reads the commit history of a user's local Git checkout. This class never fetches and never modifies the checkout.</summary>
public static class CheckoutHistory
{
    /// <summary>Returns true if HEAD is the given commit or a descendant of that commit.</summary>
    /// <param name="checkoutFolder">The folder that contains <c>.git</c>.</param>
    /// <exception cref="IOException">The history cannot be read, or the clone is too shallow to determine the result.</exception>
    public static bool HeadContainsCommit(string checkoutFolder, string commit)
    {
        LibGit2.IgnoreHostConfiguration();
        try
        {
            using var repository = new Repository(checkoutFolder);
            var head = repository.Head.Tip;
            var target = repository.Lookup<Commit>(commit);
            var isAncestorOfHead =
                head is not null && target is not null && repository.ObjectDatabase.FindMergeBase(head, target)?.Id == target.Id;
            if (isAncestorOfHead)
            {
                return true;
            }

            if (repository.Info.IsShallow)
            {
                throw new IOException("the clone is shallow (run git fetch --unshallow)");
            }

            return false;
        }
        catch (LibGit2SharpException error)
        {
            throw new IOException(error.Message, error);
        }
    }
}
