using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Reconcile.Checking;

/// <summary>
/// The limits for reading a configuration. A text that exceeds them is refused, since every reload would cost the server as much.
/// </summary>
/// <param name="Memory">In bytes.</param>
public sealed record ReadingCost(TimeSpan ProcessorTime, long Memory);

/// <summary>
/// Runs the program that checks a server's configuration, such as promtool or amtool. A run always ends, whatever the text is.
/// </summary>
public static partial class ConfigurationTool
{
    /// <summary>
    /// Bytes of text that one run may read. They are files in <c>/tmp</c>, where deploy/ has room for several times as many.
    /// </summary>
    public const int MaxTextBytes = 64 << 20;

    private const int MaxAnswerLength = 1000;

    /// <summary>Runs at the same time, for all clusters together: each has the room and memory of the operator's container.</summary>
    private const int MaxRuns = 2;

    private static readonly SemaphoreSlim Runs = new(MaxRuns);

    /// <summary>A team's runs queue behind each other first, so that another team waits for one run and not for all of them.</summary>
    private static readonly ConcurrentDictionary<string, SemaphoreSlim> RunsByAccount = [];

    /// <summary>If a run takes longer, the machine is too slow to judge the text.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>Lists the installed versions of a program, found as <c>VERSION/program</c> in a folder, the oldest first.</summary>
    /// <param name="folder">A folder that does not exist has no versions.</param>
    /// <param name="parse">Returns null for a name that is no version.</param>
    public static TVersion[] VersionsIn<TVersion>(string folder, string program, Func<string, TVersion?> parse)
        where TVersion : struct, IComparable<TVersion> => [.. FoldersOf(folder, program).Select(parse).OfType<TVersion>().Order()];

    /// <summary>From this exit code on a process was ended by a signal, and has judged nothing.</summary>
    private const int Signal = 128;

    /// <summary>Lists the folders that contain the program.</summary>
    internal static IEnumerable<string> FoldersOf(string folder, string program) =>
        Directory.Exists(folder)
            ? Directory
                .GetDirectories(folder)
                .Where(path => File.Exists(Path.Combine(path, program)))
                .Select(path => Path.GetFileName(path))
            : [];

    /// <param name="program">Path of the program.</param>
    /// <param name="texts">Texts to check. The program gets a file for each.</param>
    /// <param name="command">Arguments before the paths of the files.</param>
    /// <returns>Whether the check has ended, and the first fault as one line. The fault is null if all texts are valid.</returns>
    public static async Task<(bool IsDone, string? Fault)> ReadAsync(
        string program,
        IReadOnlyList<string> texts,
        string[] command,
        ReadingCost limits,
        CancellationToken cancellationToken
    )
    {
        if (texts.Sum(text => (long)Encoding.UTF8.GetByteCount(text)) > MaxTextBytes)
        {
            return (true, $"it has more than {MaxTextBytes >> 20} MiB of text, which nothing checks; make it smaller");
        }

        var ofAccount = RunsByAccount.GetOrAdd(Impersonation.Account ?? "", _ => new(MaxRuns));
        return await InTurnAsync(
            ofAccount,
            () => InTurnAsync(Runs, () => RunAsync(program, texts, command, limits, cancellationToken), cancellationToken),
            cancellationToken
        );
    }

    private static async Task<T> InTurnAsync<T>(SemaphoreSlim turns, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        await turns.WaitAsync(cancellationToken);
        try
        {
            return await work();
        }
        finally
        {
            turns.Release();
        }
    }

    private static async Task<(bool IsDone, string? Fault)> RunAsync(
        string program,
        IReadOnlyList<string> texts,
        string[] command,
        ReadingCost limits,
        CancellationToken cancellationToken
    )
    {
        // Only the owner may read the folder: a configuration may contain passwords.
        var name = Path.GetFileName(program);
        var folder = Directory.CreateTempSubdirectory($"{name}-").FullName;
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
                        Environment = { ["GOMEMLIMIT"] = $"{limits.Memory * 3 / 4}" },
                    }
                ) ?? throw new InvalidOperationException($"{name} did not start");
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(Deadline);
            try
            {
                var output = process.StandardOutput.ReadToEndAsync(deadline.Token);
                var errors = process.StandardError.ReadToEndAsync(deadline.Token);
                var ended = process.WaitForExitAsync(deadline.Token);
                while (await Task.WhenAny(ended, Task.Delay(LookEvery, deadline.Token)) != ended)
                {
                    deadline.Token.ThrowIfCancellationRequested();
                    if (Excess(process, limits) is { } excess)
                    {
                        process.Kill();
                        return (true, excess);
                    }
                }

                await ended;
                if (process.ExitCode >= Signal)
                {
                    return (false, $"{name} was ended by a signal, as where its container has no memory left");
                }

                return (true, process.ExitCode == 0 ? null : OneLine(await errors + await output, files));
            }
            catch (OperationCanceledException)
            {
                process.Kill();
                cancellationToken.ThrowIfCancellationRequested();
                return (false, $"{name} has not read it within {Deadline.TotalMinutes} minutes, since this machine is too busy");
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static string? Excess(Process process, ReadingCost limits)
    {
        try
        {
            process.Refresh();
            if (process.TotalProcessorTime > limits.ProcessorTime)
            {
                return $"reading it takes more than {limits.ProcessorTime.TotalSeconds} s of processor time; make its expressions simpler";
            }

            return process.WorkingSet64 > limits.Memory
                ? $"reading it takes more than {limits.Memory >> 20} MiB of memory; make its expressions simpler"
                : null;
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception)
        {
            // The process has ended in the meantime.
            return null;
        }
    }

    private static string OneLine(string said, string[] files)
    {
        // Its log lines begin with a time, so the same fault would give another text each time.
        var words = files
            .Aggregate(LogLine().Replace(said, ""), (words, file) => words.Replace(file, "the file", StringComparison.Ordinal))
            .Replace("FAILED:", "", StringComparison.Ordinal)
            .Replace("Checking the file", "", StringComparison.Ordinal)
            .Replace("Checking 'the file'", "", StringComparison.Ordinal)
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return SecretMask.Shorten(string.Join(' ', words), MaxAnswerLength);
    }

    [GeneratedRegex("^[0-9]{4}/[0-9]{2}/[0-9]{2} .*(?:\\n\\t.*)*", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex LogLine();
}
