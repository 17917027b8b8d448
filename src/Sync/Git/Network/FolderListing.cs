using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Reads what refs of a repository in a folder point to, without starting a process.</summary>
internal static class FolderListing
{
    /// <summary>Returns the first of some refs that the repository has; null where it has none or cannot be opened.</summary>
    public static GitNetworkReply? Find(string url, IReadOnlyList<string> refs)
    {
        try
        {
            using var repository = new Repository(RepositoryUrl.FolderOf(url));
            return refs.Select(name => repository.Refs[name]).FirstOrDefault(found => found is not null) is DirectReference reference
                ? new() { RemoteRef = reference.CanonicalName, RemoteId = reference.TargetIdentifier }
                : null;
        }
        catch (LibGit2SharpException)
        {
            // git reads more than the library does, such as folders of another user, and says why where it cannot.
            return null;
        }
    }
}
