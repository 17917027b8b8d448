namespace GitOpsOperator.Sync.Git;

public static class RepositoryPath
{
    /// <summary>
    /// Converts a path to Git's format, in which the root is an empty string. For example, <c>./clusters/</c> and <c>/clusters</c> both
    /// become <c>clusters</c>. A <c>..</c> segment is kept and later fails validation.
    /// </summary>
    public static string Normalize(string path) => string.Join('/', path.Split('/').Where(part => part is not ("" or ".")));
}
