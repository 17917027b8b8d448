using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Resolves the refs of a repository in a local folder without starting a process.</summary>
internal static class FolderListing
{
    /// <summary>
    /// Returns the first of the given refs that exists. Returns null if no ref matches or the repository cannot be opened.
    /// </summary>
    public static GitNetworkReply? LookUpFirstExistingRef(string url, IReadOnlyList<string> refs)
    {
        try
        {
            using var repository = new Repository(RepositoryUrl.GetFolder(url));
            var firstMatch = refs.Select(name => repository.Refs[name]).FirstOrDefault(candidate => candidate is not null);
            return firstMatch is DirectReference reference
                ? new() { RemoteRef = reference.CanonicalName, RemoteId = reference.TargetIdentifier }
                : null;
        }
        catch (LibGit2SharpException)
        {
            // Fall back to the git executable, which can read some repositories that libgit2 rejects, such as a repository that another
            // user owns. If git also fails, git reports the error.
            return null;
        }
    }
}
