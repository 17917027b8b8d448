namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Lists source files without running Git, because tests in the check tier cannot start processes.</summary>
internal static class RepositoryFiles
{
    private static readonly string[] SkippedFolders = [".git", ".cache", ".vs", "bin", "obj", "out", "try", "shared", "TestResults"];

    /// <summary>Returns the matching files in a folder and its subfolders. All paths are relative to the repository root.</summary>
    public static IEnumerable<string> Find(string folder, string pattern)
    {
        var directory = new DirectoryInfo(Checkout.File(folder));
        var nested = directory
            .EnumerateDirectories()
            .Where(child => !SkippedFolders.Contains(child.Name))
            .SelectMany(child => Find(Path.Combine(folder, child.Name), pattern));
        return directory.EnumerateFiles(pattern).Select(file => Path.Combine(folder, file.Name)).Concat(nested);
    }
}
