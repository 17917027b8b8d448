using System.Diagnostics;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Tests;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Real promtools, as <c>scripts/binaries.sh prometheus</c> fetches them:
/// <c>.cache/binaries/prometheus/VERSION/promtool</c>.</summary>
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

    private static string Folder => Path.GetFullPath(Path.Combine(GoldenFolder.At("."), "..", ".cache", "binaries", "prometheus"));

    /// <summary>Those of the same major version: first the oldest that knows all keys of the version, then newer ones, the oldest
    /// last.</summary>
    public static IEnumerable<PrometheusVersion> Matching(PrometheusVersion version)
    {
        var ofMajor = Versions.Where(candidate => candidate.Major == version.Major).ToArray();
        return ofMajor.Where(candidate => candidate >= version).Concat(ofMajor.Where(candidate => candidate < version).Reverse());
    }

    /// <summary>Null where it is accepted, else promtool's words on one line.</summary>
    public static async Task<string?> CheckAsync(PrometheusVersion version, string file, bool isAgent, CancellationToken cancellationToken)
    {
        var (exitCode, said) = await RunAsync(version, [file], isAgent, cancellationToken);
        if (exitCode == 0)
        {
            return null;
        }

        return string.Join(
            ' ',
            said.Replace(file, "FILE", StringComparison.Ordinal).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
        );
    }

    /// <summary>Those of many files that are accepted: a start of promtool takes longer than to read one.</summary>
    public static async Task<IEnumerable<string>> AcceptedAsync(
        PrometheusVersion version,
        IReadOnlyCollection<string> files,
        bool isAgent,
        CancellationToken cancellationToken
    )
    {
        var (_, said) = await RunAsync(version, files, isAgent, cancellationToken);
        return files.Where(file => said.Contains($"SUCCESS: {file} is valid", StringComparison.Ordinal));
    }

    private static async Task<(int ExitCode, string Said)> RunAsync(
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
