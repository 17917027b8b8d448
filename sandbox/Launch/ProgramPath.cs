using System.Reflection;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>Provides the command line that starts this program again, and the PATH for child processes.</summary>
internal static class ProgramPath
{
    public static IReadOnlyList<string> Self()
    {
        var process = Environment.ProcessPath ?? throw new InvalidOperationException("cannot determine the path of this executable");
        return Path.GetFileNameWithoutExtension(process) == "dotnet" ? [process, Assembly.GetEntryAssembly()!.Location] : [process];
    }

    /// <summary>
    /// Returns a PATH with the cached tools last. Installed programs take precedence, because their libraries are certain to be available.
    /// </summary>
    public static string WithTools(string binaries, params IEnumerable<string> first) =>
        string.Join(
            ':',
            [.. first, Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin", "/usr/sbin", "/sbin", Path.Combine(binaries, "tools")]
        );

    /// <summary>Appends the cache's tools to the PATH of this process and its children.</summary>
    public static void AddTools(string binaries) => Environment.SetEnvironmentVariable("PATH", WithTools(Path.GetFullPath(binaries)));
}
