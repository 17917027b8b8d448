namespace GitOpsOperator.TestKit;

/// <summary>
/// Locates test cases that are stored outside the repository, in <c>shared/NAME</c> next to or above the checkout. An environment variable
/// can override the location.
/// </summary>
public static class CaseFolder
{
    /// <summary>Returns the path of the folder, or null if the folder does not exist.</summary>
    /// <exception cref="InvalidOperationException">The environment variable is set to a path that is not a folder.</exception>
    public static string? Find(string name, string variable)
    {
        if (Environment.GetEnvironmentVariable(variable) is { Length: > 0 } specified)
        {
            return Directory.Exists(specified)
                ? specified
                : throw new InvalidOperationException($"{variable} names {specified}, which is no folder");
        }

        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (Path.Combine(folder.FullName, "shared", name) is var candidate && Directory.Exists(candidate))
            {
                return candidate;
            }
        }

        return null;
    }
}
