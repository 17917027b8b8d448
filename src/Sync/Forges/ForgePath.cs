namespace GitOpsOperator.Sync.Forges;

/// <summary>What a repository's URL says of its place on a forge.</summary>
internal static class ForgePath
{
    /// <summary>The path, without <c>.git</c> and slashes around it.</summary>
    public static string FromUrl(Uri repositoryUrl)
    {
        var path = Uri.UnescapeDataString(repositoryUrl.AbsolutePath).Trim('/');
        return path.EndsWith(".git", StringComparison.Ordinal) ? path[..^4] : path;
    }
}
