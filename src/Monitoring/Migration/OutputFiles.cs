using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Monitoring.Migration;

internal sealed record OutputFile(string Path, string Text);

internal static class OutputFiles
{
    /// <summary>Checks every path before it writes the first file. A file that already has the same content is not a conflict.</summary>
    /// <exception cref="CommandException">A file exists with different content, and <paramref name="overwrite"/> is false.</exception>
    public static async Task WriteAsync(IReadOnlyList<OutputFile> files, bool overwrite, CancellationToken cancellationToken)
    {
        await ThrowIfPathsConflictAsync(files, overwrite, cancellationToken);
        foreach (var file in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(file.Path))!);
        }

        foreach (var file in files)
        {
            await File.WriteAllTextAsync(file.Path, file.Text, cancellationToken);
        }
    }

    private static async Task ThrowIfPathsConflictAsync(
        IReadOnlyList<OutputFile> files,
        bool overwrite,
        CancellationToken cancellationToken
    )
    {
        var conflictingPaths = new List<string>();
        foreach (var file in files)
        {
            if (Directory.Exists(file.Path))
            {
                throw new CommandException($"cannot write {file.Path}, because it is a directory. Nothing was written");
            }

            if (!overwrite && await ExistsWithOtherContentAsync(file, cancellationToken))
            {
                conflictingPaths.Add(file.Path);
            }
        }

        if (conflictingPaths.Count > 0)
        {
            throw new CommandException(
                $"cannot overwrite files that have different content: {string.Join(", ", conflictingPaths)}. Nothing was written. "
                    + "Use --force to overwrite the files, or choose other folders with --manifests and --values-dir"
            );
        }
    }

    private static async Task<bool> ExistsWithOtherContentAsync(OutputFile file, CancellationToken cancellationToken) =>
        File.Exists(file.Path) && await File.ReadAllTextAsync(file.Path, cancellationToken) != file.Text;
}
