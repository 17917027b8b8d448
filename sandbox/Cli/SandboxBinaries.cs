namespace GitOpsOperator.Sandbox.Cli;

/// <summary>
/// Locates the programs that pods run. The default is the cache in the enclosing checkout, and GITOPS_SANDBOX_BINARIES overrides it.
/// </summary>
internal static class SandboxBinaries
{
    /// <summary>
    /// Returns the directory that <c>scripts/binaries.sh</c> populates. If GITOPS_ETCD_RELEASES is set, returns the subdirectory in which
    /// those etcd releases replace the pinned releases.
    /// </summary>
    public static string Folder() =>
        Environment.GetEnvironmentVariable("GITOPS_ETCD_RELEASES") is { Length: > 0 } ? Path.Combine(Fetched(), "releases") : Fetched();

    private static string Fetched() =>
        Environment.GetEnvironmentVariable("GITOPS_SANDBOX_BINARIES") is { Length: > 0 } named ? named : FindInCache("binaries");

    public static string FindInCache(string path)
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "GitOpsOperator.sln")))
            {
                return Path.Combine(folder.FullName, ".cache", path);
            }
        }

        return Path.Combine(".cache", path);
    }
}
