namespace GitOpsOperator.Sync.Forges;

/// <summary>Extracts the path part of a repository URL, such as <c>OWNER/NAME</c>.</summary>
internal static class ForgePath
{
    /// <summary>Returns the path without the <c>.git</c> suffix and without leading or trailing slashes.</summary>
    public static string FromUrl(Uri repositoryUrl)
    {
        var path = Uri.UnescapeDataString(repositoryUrl.AbsolutePath).Trim('/');
        return path.EndsWith(".git", StringComparison.Ordinal) ? path[..^".git".Length] : path;
    }
}
