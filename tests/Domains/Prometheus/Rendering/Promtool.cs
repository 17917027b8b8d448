using System.Diagnostics;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Runs the real promtool binaries that <c>scripts/binaries.sh prometheus</c> downloads to
/// <c>.cache/binaries/prometheus/VERSION/promtool</c>.
/// </summary>
internal static class Promtool
{
    public static IReadOnlyList<PrometheusVersion> Versions { get; } =
        Directory.Exists(Folder)
            ?
            [
                .. Directory
                    .GetDirectories(Folder)
                    .Where(folder => File.Exists(Path.Combine(folder, "promtool")))
                    .Select(folder => PrometheusVersion.Parse(Path.GetFileName(folder)))
                    .Order(),
            ]
            : [];

    private static string Folder => Path.Combine(TestKit.Binaries.Folder, "prometheus");

    /// <summary>
    /// Returns the promtool versions that have the same major version. Versions at or above the given version come first, in ascending
    /// order. Older versions follow in descending order.
    /// </summary>
    public static IEnumerable<PrometheusVersion> Matching(PrometheusVersion version)
    {
        var ofMajor = Versions.Where(candidate => candidate.Major == version.Major).ToArray();
        return ofMajor.Where(candidate => candidate >= version).Concat(ofMajor.Where(candidate => candidate < version).Reverse());
    }

    /// <summary>Returns null if promtool accepts the file. Otherwise, returns promtool's output as a single line.</summary>
    public static async Task<string?> CheckAsync(PrometheusVersion version, string file, bool isAgent, CancellationToken cancellationToken)
    {
        var (exitCode, output) = await RunAsync(version, [file], isAgent, cancellationToken);
        if (exitCode == 0)
        {
            return null;
        }

        return string.Join(
            ' ',
            output.Replace(file, "FILE", StringComparison.Ordinal).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
        );
    }

    /// <summary>
    /// Returns the files that promtool accepts. One process checks all files, because starting promtool takes longer than checking a file.
    /// </summary>
    public static async Task<IEnumerable<string>> AcceptedAsync(
        PrometheusVersion version,
        IReadOnlyCollection<string> files,
        bool isAgent,
        CancellationToken cancellationToken
    )
    {
        var (_, output) = await RunAsync(version, files, isAgent, cancellationToken);
        return files.Where(file => output.Contains($"SUCCESS: {file} is valid", StringComparison.Ordinal));
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(
        PrometheusVersion version,
        IReadOnlyCollection<string> files,
        bool isAgent,
        CancellationToken cancellationToken
    )
    {
        string[] arguments = ["check", "config", "--syntax-only", .. isAgent ? ["--agent"] : Array.Empty<string>(), .. files];
        var start = new ProcessStartInfo(Path.Combine(Folder, version.ToString(), "promtool"), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
        var errors = process.StandardError.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return (process.ExitCode, await output + await errors);
    }
}
