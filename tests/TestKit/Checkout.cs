namespace GitOpsOperator.TestKit;

/// <summary>
/// Locates the repository on disk. The compiler's source paths cannot be used, because deterministic builds rewrite them.
/// </summary>
public static class Checkout
{
    public static string Root { get; } = Find();

    /// <summary>The folder with the manifests for the operator's pods and permissions.</summary>
    public static string Deploy => File("deploy");

    /// <summary>The example repository, which users can use without changes.</summary>
    public static string Example => File("examples", "repo");

    public static string File(params string[] path) => Path.Combine([Root, .. path]);

    private static string Find()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (System.IO.File.Exists(Path.Combine(folder.FullName, "GitOpsOperator.sln")))
            {
                return folder.FullName;
            }
        }

        throw new InvalidOperationException("These tests run from a build folder inside the repository");
    }
}
