namespace GitOpsOperator.Sync.Git;

/// <summary>
/// Locates executables in PATH in the same way as a shell. The lookup in .NET is not used, because it searches the current directory first.
/// </summary>
internal static class ProgramFile
{
    /// <param name="program">A path, or a name to look up in PATH.</param>
    /// <returns>The absolute path, or null if the program is not found in PATH.</returns>
    public static string? Find(string program)
    {
        if (program.Contains('/'))
        {
            return Path.GetFullPath(program);
        }

        var folders = Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? [];
        return folders.Where(Path.IsPathRooted).Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
    }
}
