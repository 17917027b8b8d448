namespace GitOpsOperator.Sandbox.Node;

/// <summary>
/// Mounts one of the host's system directories read-only in a container. If a volume needs a mount point that does not exist on the host,
/// the parent directories are recreated in the container and their entries are mounted individually.
/// </summary>
internal static class SystemFolder
{
    /// <param name="mountPoints">All mount points of the container.</param>
    /// <returns>The bubblewrap arguments.</returns>
    public static IEnumerable<string> Mount(string folder, IReadOnlyCollection<string> mountPoints)
    {
        if (!mountPoints.Any(point => IsNewBelow(folder, point)))
        {
            return ["--ro-bind", folder, folder];
        }

        return new DirectoryInfo(folder)
            .EnumerateFileSystemInfos()
            .SelectMany(entry =>
                entry.LinkTarget is { } target ? ["--symlink", target, entry.FullName]
                : entry is DirectoryInfo ? Mount(entry.FullName, mountPoints)
                : ["--ro-bind", entry.FullName, entry.FullName]
            )
            .Prepend(folder)
            .Prepend("--dir");
    }

    private static bool IsNewBelow(string folder, string point) =>
        point.StartsWith(folder + "/", StringComparison.Ordinal) && !Path.Exists(point);
}
