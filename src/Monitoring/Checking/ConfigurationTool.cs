using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Checking;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Monitoring.Checking;

/// <summary>
/// The CPU and memory limits for parsing a server configuration. The operator rejects a configuration that exceeds these limits, because
/// the server would need just as much CPU and memory on every reload.
/// </summary>
/// <param name="Memory">The memory limit in bytes.</param>
public sealed record ParsingLimits(TimeSpan CpuTime, long Memory);

/// <summary>
/// Runs a tool that validates a server's configuration, such as promtool or amtool. Time and memory limits ensure that the tool terminates
/// on any input.
/// </summary>
public static partial class ConfigurationTool
{
    /// <summary>
    /// The maximum input size of one tool run, in bytes. The operator writes the input files to <c>/tmp</c>. The manifests in
    /// <c>deploy/</c> make the <c>/tmp</c> volume several times larger than this limit.
    /// </summary>
    public const int MaxTextBytes = 64 << 20;

    private const int MaxOutputLength = 1000;

    /// <summary>
    /// The maximum number of concurrent runs across all clusters. All runs share the disk space and memory of the operator's container.
    /// </summary>
    private const int MaxRuns = 2;

    private static readonly SemaphoreSlim Runs = new(MaxRuns);

    /// <summary>
    /// One queue of tool runs for each service account. A run waits in its account's queue before it enters the global queue. A team with
    /// many pending runs therefore cannot delay other teams for long.
    /// </summary>
    private static readonly ConcurrentDictionary<string, SemaphoreSlim> RunsByAccount = [];

    /// <summary>
    /// The wall-clock timeout of a tool run. A run that times out indicates an overloaded machine, not an invalid configuration.
    /// </summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Lists the installed versions of a program, oldest first. Each version is stored as <c>VERSION/program</c>.</summary>
    /// <param name="folder">The folder to search. If it does not exist, the result is empty.</param>
    /// <param name="parse">Parses a folder name. Returns null if the name is not a version.</param>
    public static TVersion[] ListVersions<TVersion>(string folder, string program, Func<string, TVersion?> parse)
        where TVersion : struct, IComparable<TVersion> =>
        [.. DomainTool.ListVersionFolders(folder, program).Select(parse).OfType<TVersion>().Order()];

    /// <summary>Exit codes of this value or higher mean that a signal terminated the process before it produced a result.</summary>
    private const int MinSignalExitCode = 128;

    /// <summary>Returns the path of a program, or null if it is not installed.</summary>
    /// <param name="location">The program, or a folder with <c>PROGRAM</c> or <c>VERSION/PROGRAM</c>. Null to search the PATH.</param>
    /// <param name="imageFolder">The folder in the container image, which is searched after the PATH.</param>
    public static string? FindProgram(string program, string? location, string imageFolder)
    {
        var searchPath = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Where(Path.IsPathRooted);
        var folder = location ?? imageFolder;
        var versions = DomainTool
            .ListVersionFolders(folder, program)
            .OrderByDescending(name => Version.TryParse(name, out var version) ? version : null);
        var folders = (location is null ? searchPath : [location]).Concat(versions.Select(version => Path.Combine(folder, version)));
        var fileName = OperatingSystem.IsWindows() ? $"{program}.exe" : program;
        return folders.Select(candidate => Path.Combine(candidate, fileName)).Prepend(location).FirstOrDefault(File.Exists);
    }

    /// <param name="texts">The configurations to validate. Each one is passed to the program as a file.</param>
    /// <param name="command">The arguments that precede the file paths.</param>
    /// <returns>
    /// Whether the validation completed, and the first error as a single line. The error is null if all configurations are valid.
    /// </returns>
    public static async Task<(bool IsDone, string? Error)> ValidateAsync(
        string program,
        IReadOnlyList<string> texts,
        string[] command,
        ParsingLimits limits,
        CancellationToken cancellationToken
    )
    {
        var (isDone, error, _) = await QueueRunAsync(program, texts, command, limits, cancellationToken);
        return (isDone, error);
    }

    /// <summary>Runs a program on one configuration, with the same limits as a validation.</summary>
    /// <param name="command">The arguments that precede the path of the configuration file.</param>
    /// <returns>The program's standard output, or null if the program failed.</returns>
    public static async Task<string?> ReadOutputAsync(
        string program,
        string text,
        string[] command,
        ParsingLimits limits,
        CancellationToken cancellationToken
    ) => (await QueueRunAsync(program, [text], command, limits, cancellationToken)).Output;

    private static async Task<RunResult> QueueRunAsync(
        string program,
        IReadOnlyList<string> texts,
        string[] command,
        ParsingLimits limits,
        CancellationToken cancellationToken
    )
    {
        if (texts.Sum(text => (long)Encoding.UTF8.GetByteCount(text)) > MaxTextBytes)
        {
            return new(IsDone: true, $"the configuration is too large to validate. Reduce its size to {MaxTextBytes >> 20} MiB or less");
        }

        var accountQueue = RunsByAccount.GetOrAdd(Impersonation.Account ?? "", _ => new(MaxRuns));
        return await RunThrottledAsync(
            accountQueue,
            () => RunThrottledAsync(Runs, () => RunToolAsync(program, texts, command, limits, cancellationToken), cancellationToken),
            cancellationToken
        );
    }

    private static async Task<T> RunThrottledAsync<T>(SemaphoreSlim semaphore, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        await semaphore.WaitAsync(cancellationToken);
        try
        {
            return await work();
        }
        finally
        {
            semaphore.Release();
        }
    }

    private static async Task<RunResult> RunToolAsync(
        string program,
        IReadOnlyList<string> texts,
        string[] command,
        ParsingLimits limits,
        CancellationToken cancellationToken
    )
    {
        // The folder is readable only by its owner, because a configuration may contain passwords.
        var toolName = Path.GetFileName(program);
        var folder = Directory.CreateTempSubdirectory($"{toolName}-").FullName;
        try
        {
            var files = texts.Select((_, index) => Path.Combine(folder, $"{index}.yaml")).ToArray();
            foreach (var (file, text) in files.Zip(texts))
            {
                await File.WriteAllTextAsync(file, text, cancellationToken);
            }

            using var process =
                Process.Start(
                    new ProcessStartInfo(program, [.. command, .. files])
                    {
                        RedirectStandardOutput = true,
                        RedirectStandardError = true,
                        Environment = { ["GOGC"] = "400", ["GOMEMLIMIT"] = $"{limits.Memory * 3 / 4}" },
                    }
                ) ?? throw new InvalidOperationException($"{toolName} did not start");
            return await WaitForResultAsync(process, toolName, files, limits, cancellationToken);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<RunResult> WaitForResultAsync(
        Process process,
        string toolName,
        string[] files,
        ParsingLimits limits,
        CancellationToken cancellationToken
    )
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Deadline);
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(deadline.Token);
            var errors = process.StandardError.ReadToEndAsync(deadline.Token);
            var exitTask = process.WaitForExitAsync(deadline.Token);
            while (await Task.WhenAny(exitTask, Task.Delay(PollInterval, deadline.Token)) != exitTask)
            {
                deadline.Token.ThrowIfCancellationRequested();
                if (FindExceededLimit(process, limits) is { } limitError)
                {
                    process.Kill();
                    return new(IsDone: true, limitError);
                }
            }

            await exitTask;
            if (process.ExitCode >= MinSignalExitCode)
            {
                return new(IsDone: false, $"{toolName} was terminated by a signal, possibly because its container ran out of memory");
            }

            return process.ExitCode == 0
                ? new(IsDone: true, null, await output)
                : new(IsDone: true, FormatErrorLine(await errors + await output, files));
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            cancellationToken.ThrowIfCancellationRequested();
            return new(IsDone: false, $"{toolName} timed out after {Deadline.TotalMinutes} minutes because the machine is overloaded");
        }
    }

    private static string? FindExceededLimit(Process process, ParsingLimits limits)
    {
        try
        {
            process.Refresh();
            if (process.TotalProcessorTime > limits.CpuTime)
            {
                return $"validation needs more than {limits.CpuTime.TotalSeconds} s of CPU time. Simplify the configuration";
            }

            return process.WorkingSet64 > limits.Memory
                ? $"validation needs more than {limits.Memory >> 20} MiB of memory. Simplify the configuration"
                : null;
        }
        catch (Exception exception) when (exception is InvalidOperationException or Win32Exception)
        {
            // The process has already exited.
            return null;
        }
    }

    private static string FormatErrorLine(string output, string[] files)
    {
        // Remove the tool's log lines from the error message. Log lines start with a timestamp, so they would make the message differ on
        // every run.
        var words = files
            .Aggregate(LogLineRegex().Replace(output, ""), (text, file) => text.Replace(file, "the file", StringComparison.Ordinal))
            .Replace("FAILED:", "", StringComparison.Ordinal)
            .Replace("Checking the file", "", StringComparison.Ordinal)
            .Replace("Checking 'the file'", "", StringComparison.Ordinal)
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return SecretMask.Shorten(string.Join(' ', words), MaxOutputLength);
    }

    [GeneratedRegex("^[0-9]{4}/[0-9]{2}/[0-9]{2} .*(?:\\n\\t.*)*", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex LogLineRegex();

    /// <param name="Output">The standard output of a successful run, or null if the run failed.</param>
    private sealed record RunResult(bool IsDone, string? Error, string? Output = null);
}
