namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>A program that validates configurations before a server loads them. Several versions can be installed in one folder.</summary>
/// <param name="Program">The file name of the program. Each version is stored as <c>VERSION/PROGRAM</c> in the folder.</param>
public sealed record DomainTool(string Program, string Folder)
{
    /// <summary>The installed versions. Empty if the folder does not exist.</summary>
    public IReadOnlyList<string> Versions => [.. ListVersionFolders(Folder, Program).Order(StringComparer.Ordinal)];

    public static IEnumerable<string> ListVersionFolders(string folder, string program)
    {
        if (!Directory.Exists(folder))
        {
            return [];
        }

        return Directory
            .GetDirectories(folder)
            .Where(path => File.Exists(Path.Combine(path, program)))
            .Select(path => Path.GetFileName(path));
    }
}
