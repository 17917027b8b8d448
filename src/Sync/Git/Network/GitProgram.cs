using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Runs <c>git</c> in a repository on this side, within limits. Ends it, with all that it has started, when nobody waits any more.
/// </summary>
/// <param name="file">The program, by its path or by its name in PATH.</param>
internal sealed partial class GitProgram(string file)
{
    /// <summary>What to do where a program is missing or too old.</summary>
    public const string Requirement = "install git 2.32 or newer, and ssh for repositories over ssh";

    /// <summary>The first that reads GIT_CONFIG_GLOBAL: without it there is neither a token nor a proxy.</summary>
    private static readonly Version Oldest = new(2, 32);

    private const int MaxOutputBytes = 64 * 1024;

    /// <summary>The length of git's error output that is kept, from its end: the reason for a failure comes last.</summary>
    private const int MaxErrorLength = 16 * 1024;

    private bool _isVersionChecked;

    /// <summary>Process id of the one that was started last, so that tests can see it gone.</summary>
    public int LastId { get; private set; }

    /// <param name="heard">Called with what it says: with <c>--progress</c> at least once a second while something arrives.</param>
    /// <exception cref="IOException">It cannot be started or is too old, and why.</exception>
    public async Task<GitAnswer> RunAsync(GitCall call, Action<string> heard, CancellationToken cancellationToken)
    {
        if (!_isVersionChecked)
        {
            await CheckVersionAsync(call, heard, cancellationToken);
            _isVersionChecked = true;
        }

        using var configuration = new MemoryFile(call.Configuration);
        using var process = Start(call, configuration.Path);
        LastId = process.Id;
        using var watched = call.Share?.Children.Watch(call.Share.Repository, process.Id, () => process.Kill(entireProcessTree: true));
        return await FinishAsync(process, call, heard, cancellationToken) with { Excess = watched?.Excess };
    }

    private async Task CheckVersionAsync(GitCall call, Action<string> heard, CancellationToken cancellationToken)
    {
        var question = call with { Arguments = ["--version"], Input = "" };
        using var process = Start(question, configuration: "/dev/null");
        var answer = await FinishAsync(process, question, heard, cancellationToken);
        if (Version.TryParse(VersionNumber().Match(answer.Output).Value, out var version) && version < Oldest)
        {
            throw new IOException($"the program {file} is too old ({version}): {Requirement}");
        }
    }

    private static async Task<GitAnswer> FinishAsync(
        Process process,
        GitCall call,
        Action<string> heard,
        CancellationToken cancellationToken
    )
    {
        // What was redirected is the caller's to close: a process that is disposed of leaves its pipes open until a collection.
        using var output = process.StandardOutput;
        using var errors = process.StandardError;
        try
        {
            // A fetch waits for its input, and so does nothing before its limits are set.
            ProcessLimits.Set(process.Id, call.Limits.MaxMemoryBytes, call.MaxFileBytes);
            var answered = ReadAsync(output.BaseStream, cancellationToken);
            var said = ListenAsync(errors, heard, cancellationToken);
            await WriteAsync(process.StandardInput, call.Input, cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return new(process.ExitCode, await answered, await said);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);

                // It must have ended before anyone cleans up behind it.
                await process.WaitForExitAsync(CancellationToken.None);
            }
        }
    }

    private Process Start(GitCall call, string configuration)
    {
        var program = ProgramFile.Find(file) ?? throw Unstartable("it is in no folder of PATH", null);
        var start = new ProcessStartInfo(program, call.Arguments)
        {
            WorkingDirectory = call.Directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        start.Environment["LC_ALL"] = "C";

        // Without it, a login in the user's .netrc would be sent.
        start.Environment["HOME"] = call.Directory;
        start.Environment["GIT_CONFIG_NOSYSTEM"] = "1";
        start.Environment["GIT_CONFIG_GLOBAL"] = configuration;
        start.Environment["GIT_TERMINAL_PROMPT"] = "0";
        start.Environment["GIT_ALLOW_PROTOCOL"] = call.Protocol;

        // A damaged repository must not be taken for a part of one around it.
        start.Environment["GIT_CEILING_DIRECTORIES"] = Path.GetDirectoryName(call.Directory);

        // For servers that are reached by a command: over http, git says it by itself.
        start.Environment["GIT_PROTOCOL"] = "version=2";
        try
        {
            return Process.Start(start) ?? throw new IOException($"{file} did not start");
        }
        catch (Win32Exception e) when (!Directory.Exists(call.Directory))
        {
            throw new DamagedCopyException($"The copy in {call.Directory} is gone. It is fetched anew by itself.", e);
        }
        catch (Win32Exception e)
        {
            throw Unstartable(e.Message, e);
        }
    }

    private IOException Unstartable(string reason, Exception? cause) =>
        new($"the program {file} could not be started ({reason}). It fetches and pushes: {Requirement}", cause);

    private static async Task WriteAsync(StreamWriter input, string text, CancellationToken cancellationToken)
    {
        try
        {
            await using (input)
            {
                await input.WriteAsync(text.AsMemory(), cancellationToken);
            }
        }
        catch (IOException)
        {
            // It has ended without reading all of it; its exit code and its words say why.
        }
    }

    private static async Task<string> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxOutputBytes];
        var length = await stream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
        await stream.CopyToAsync(Stream.Null, cancellationToken);
        return Encoding.UTF8.GetString(buffer, 0, length);
    }

    private static async Task<string> ListenAsync(StreamReader reader, Action<string> heard, CancellationToken cancellationToken)
    {
        var said = new StringBuilder();
        var buffer = new char[4096];
        while (await reader.ReadAsync(buffer, cancellationToken) is > 0 and var length)
        {
            heard(new(buffer, 0, length));
            said.Append(buffer, 0, length);
            said.Remove(0, Math.Max(0, said.Length - MaxErrorLength));
        }

        return said.ToString();
    }

    [GeneratedRegex(@"(?<=\Agit version )\d+\.\d+")]
    private static partial Regex VersionNumber();
}

/// <summary>One call of <c>git</c>.</summary>
internal sealed record GitCall
{
    /// <summary>A bare repository, in which it runs.</summary>
    public required string Directory { get; init; }

    public required IReadOnlyList<string> Arguments { get; init; }

    /// <summary>What it reads from its standard input.</summary>
    public string Input { get; init; } = "";

    /// <summary>The text of its only file of configuration, which may hold a token.</summary>
    public string Configuration { get; init; } = GitConfiguration.Local;

    /// <summary>The one kind of remote that it may talk to, as GIT_ALLOW_PROTOCOL names it; empty for none.</summary>
    public string Protocol { get; init; } = "";

    public required RepositoryLimits Limits { get; init; }

    public RepositoryShare? Share { get; init; }

    /// <summary>Size of the largest file that it may write.</summary>
    public long MaxFileBytes { get; init; } = long.MaxValue;

    // A record prints its members; this one must never show what is in it.
    public override string ToString() => $"git {Arguments[0]} in {Directory}";
}

/// <param name="Output">What it wrote, as far as it is kept.</param>
/// <param name="Errors">The end of what it said beside that.</param>
internal sealed record GitAnswer(int ExitCode, string Output, string Errors)
{
    /// <summary>Why it was ended for the memory that it took. Null if it was not.</summary>
    public string? Excess { get; init; }
}
