namespace GitOpsOperator.Reconcile.Checking;

/// <summary>A program that validates configurations before a server loads them. Several versions can be installed in one folder.</summary>
/// <param name="Program">The file name of the program. Each version is stored as <c>VERSION/PROGRAM</c> in the folder.</param>
public sealed record DomainTool(string Program, string Folder)
{
    /// <summary>The installed versions. Empty if the folder does not exist.</summary>
    public IReadOnlyList<string> Versions => [.. ConfigurationTool.ListVersionFolders(Folder, Program).Order(StringComparer.Ordinal)];
}
