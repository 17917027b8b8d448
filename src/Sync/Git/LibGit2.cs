using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git;

internal static class LibGit2
{
    /// <summary>Fetching the repository again would not fix these problems of the host.</summary>
    private static readonly string[] ResourceErrors =
    [
        "no space left",
        // libgit2 misleadingly reports "no error" when it fails to write a small file.
        "no error",
        "quota",
        "permission denied",
        "read-only file system",
        "too many open files",
        "out of memory",
        "cannot allocate memory",
    ];

    private static readonly Lazy<bool> HostConfigurationRemoval = new(() =>
    {
        ConfigurationLevel[] hostLevels =
        [
            ConfigurationLevel.Global,
            ConfigurationLevel.Xdg,
            ConfigurationLevel.System,
            ConfigurationLevel.ProgramData,
        ];
        foreach (var level in hostLevels)
        {
            GlobalSettings.SetConfigSearchPaths(level, []);
        }

        return true;
    });

    /// <summary>
    /// Makes libgit2 ignore the user-level and system-level Git configuration files. An <c>insteadOf</c> or proxy setting in those files
    /// could send requests and tokens to an unintended host. This method affects the whole process and must be called before any repository
    /// is opened.
    /// </summary>
    public static void IgnoreHostConfiguration() => _ = HostConfigurationRemoval.Value;

    public static bool IsResourceError(string message) =>
        Array.Exists(ResourceErrors, fragment => message.Contains(fragment, StringComparison.OrdinalIgnoreCase));
}
