namespace GitOpsOperator.Sync.Git;

/// <summary>
/// Validates the file and folder names in a Git tree. The operator never checks out files, but the names appear in messages, in status
/// files and in users' checkouts. A name that a normal Git client would reject is a sign of an attack.
/// </summary>
internal static class EntryName
{
    /// <summary>Returns a sentence fragment, such as <c>is empty</c>, or null if the name is valid.</summary>
    public static string? FindError(string name) =>
        name switch
        {
            "" => "is empty",
            "." or ".." => "must not use '.' or '..' as a path segment",
            _ when name.Contains('\0') => "contains a NUL character",
            _ when name.Contains('\\') => "contains a backslash",
            _ when name.Contains('/') => "contains a slash",
            _ when name.Contains('\uFFFD') => "is not valid UTF-8",
            _ when name.Any(char.IsControl) => "contains a control character",
            _ when IsDotGit(name) => "is reserved by Git",
            { Length: > 255 } => "is longer than 255 characters",
            _ => null,
        };

    public static string? FindPathError(string path) => path.Split('/').Select(FindError).FirstOrDefault(error => error is not null);

    // Also matches names that are equivalent to .git on Windows or macOS. Windows accepts the short name git~1 and ignores trailing dots
    // and spaces. macOS ignores some invisible Unicode characters.
    private static bool IsDotGit(string name)
    {
        var visibleName = string.Concat(name.Where(letter => char.GetUnicodeCategory(letter) != UnicodeCategory.Format));
        var normalized = visibleName.Split(':')[0].TrimEnd('.', ' ');
        return normalized.Equals(".git", StringComparison.OrdinalIgnoreCase)
            || normalized.Equals("git~1", StringComparison.OrdinalIgnoreCase);
    }
}
