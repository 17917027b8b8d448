using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Runs <c>git</c> in a local repository with resource limits. If the call is canceled, this class kills the entire process tree.
/// </summary>
/// <param name="file">The path of the Git executable, or its name in PATH.</param>
/// <param name="isLinux">False to avoid the system calls that only Linux has.</param>
internal sealed partial class GitProgram(string file, bool isLinux)
{
    /// <summary>The fix to suggest if a required program is missing or too old.</summary>
    public const string Requirement = "Install Git 2.32 or later. SSH repositories also require an SSH client";

    /// <summary>The first Git version that supports GIT_CONFIG_GLOBAL, which the operator uses to pass the token and the proxy.</summary>
    private static readonly Version MinVersion = new(2, 32);

    private const int MaxOutputBytes = 64 * 1024;

    /// <summary>The end of the output is kept, because Git prints the cause of a failure last.</summary>
    private const int MaxErrorLength = 16 * 1024;

    private bool _isVersionChecked;

    /// <summary>The ID of the most recently started Git process. Tests use the ID to verify that the process has exited.</summary>
    public int LastId { get; private set; }

    /// <param name="onProgress">
    /// A callback that receives the error output. With <c>--progress</c>, Git writes at least once a second while it receives data.
    /// </param>
    /// <exception cref="IOException">Git cannot be started or is too old.</exception>
    public async Task<GitResult> RunAsync(GitCall call, Action<string> onProgress, CancellationToken cancellationToken)
    {
        if (!_isVersionChecked)
        {
            await CheckVersionAsync(call, onProgress, cancellationToken);
            _isVersionChecked = true;
        }

        using var configuration = isLinux ? SecretFile.CreateInMemory(call.Configuration) : SecretFile.CreateOnDisk(call.Configuration);
        using var process = StartGit(call, configuration.Path);
        LastId = process.Id;
        using var watch = call.Share?.Children.Watch(call.Share.Repository, process.Id, () => process.Kill(entireProcessTree: true));
        return await RunToExitAsync(process, call, onProgress, cancellationToken) with { TerminationReason = watch?.TerminationReason };
    }

    private async Task CheckVersionAsync(GitCall call, Action<string> onProgress, CancellationToken cancellationToken)
    {
        var versionCall = call with { Arguments = ["--version"], Input = "" };
        using var process = StartGit(versionCall, configuration: "/dev/null");
        var result = await RunToExitAsync(process, versionCall, onProgress, cancellationToken);
        if (Version.TryParse(VersionNumberPattern().Match(result.Output).Value, out var version) && version < MinVersion)
        {
            throw new IOException($"{file} version {version} is too old. {Requirement}");
        }
    }

    private async Task<GitResult> RunToExitAsync(
        Process process,
        GitCall call,
        Action<string> onProgress,
        CancellationToken cancellationToken
    )
    {
        // Close the redirected streams explicitly. Disposing a Process leaves their pipes open until garbage collection.
        using var output = process.StandardOutput;
        using var errors = process.StandardError;
        try
        {
            if (isLinux)
            {
                // Git reads its standard input before it starts a fetch, so these limits take effect before any data is transferred.
                ProcessLimits.Set(process.Id, call.Limits.MaxMemoryBytes, call.MaxFileBytes);
            }

            var outputTask = ReadOutputAsync(output.BaseStream, cancellationToken);
            var errorText = ReadErrorsAsync(errors, onProgress, cancellationToken);
            await WriteInputAsync(process.StandardInput, call.Input, cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return new(process.ExitCode, await outputTask, await errorText);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);

                // Wait for the process to exit, because the caller then removes the files that the process left behind.
                await process.WaitForExitAsync(CancellationToken.None);
            }
        }
    }

    private Process StartGit(GitCall call, string configuration)
    {
        var program = ProgramFile.Find(file) ?? throw CreateStartError("not found in PATH", null);
        string[] command = [program, .. call.Arguments];
        command = isLinux ? command : ProcessLimits.WrapInShell(command, call.MaxFileBytes);
        var startInfo = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = call.Directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        startInfo.Environment.Clear();
        startInfo.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        startInfo.Environment["LC_ALL"] = "C";

        // Override HOME so that Git does not send credentials from the user's .netrc file.
        startInfo.Environment["HOME"] = call.Directory;
        startInfo.Environment["GIT_CONFIG_NOSYSTEM"] = "1";
        startInfo.Environment["GIT_CONFIG_GLOBAL"] = configuration;
        startInfo.Environment["GIT_TERMINAL_PROMPT"] = "0";
        startInfo.Environment["GIT_ALLOW_PROTOCOL"] = call.Protocol;

        // Git 3.0 uses a bare repository only if it is named explicitly. This also prevents a fallback to a repository in a parent folder.
        startInfo.Environment["GIT_DIR"] = ".";

        // Request protocol version 2 for transports that run a command. Over HTTP, Git requests that version automatically.
        startInfo.Environment["GIT_PROTOCOL"] = "version=2";
        try
        {
            return Process.Start(startInfo) ?? throw new IOException($"cannot start {file}");
        }
        catch (Win32Exception exception) when (!Directory.Exists(call.Directory))
        {
            throw new CorruptMirrorException(
                $"The local Git mirror in {call.Directory} is missing. The operator rebuilds the mirror automatically.",
                exception
            );
        }
        catch (Win32Exception exception)
        {
            throw CreateStartError(exception.Message, exception);
        }
    }

    private IOException CreateStartError(string reason, Exception? cause) =>
        new($"cannot start {file}, which the operator needs to fetch and push: {reason}. {Requirement}", cause);

    private static async Task WriteInputAsync(StreamWriter input, string text, CancellationToken cancellationToken)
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
            // The process exited before it read all of its input. The exit code and the error output report the cause.
        }
    }

    private static async Task<string> ReadOutputAsync(Stream stream, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxOutputBytes];
        var length = await stream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
        await stream.CopyToAsync(Stream.Null, cancellationToken);
        return Encoding.UTF8.GetString(buffer, 0, length);
    }

    private static async Task<string> ReadErrorsAsync(StreamReader reader, Action<string> onProgress, CancellationToken cancellationToken)
    {
        var errorText = new StringBuilder();
        var buffer = new char[4096];
        while (await reader.ReadAsync(buffer, cancellationToken) is > 0 and var length)
        {
            onProgress(new(buffer, 0, length));
            errorText.Append(buffer, 0, length);
            errorText.Remove(0, Math.Max(0, errorText.Length - MaxErrorLength));
        }

        return errorText.ToString();
    }

    [GeneratedRegex(@"(?<=\Agit version )\d+\.\d+")]
    private static partial Regex VersionNumberPattern();
}

internal sealed record GitCall
{
    /// <summary>The bare repository in which the command runs.</summary>
    public required string Directory { get; init; }

    public required IReadOnlyList<string> Arguments { get; init; }

    public string Input { get; init; } = "";

    /// <summary>The content of the only configuration file that Git reads. It may contain a token.</summary>
    public string Configuration { get; init; } = GitConfiguration.Local;

    /// <summary>The only permitted transport, as a GIT_ALLOW_PROTOCOL value. An empty string disables all transports.</summary>
    public string Protocol { get; init; } = "";

    public required RepositoryLimits Limits { get; init; }

    public RepositoryShare? Share { get; init; }

    /// <summary>The maximum size of a file that the process can write, in bytes.</summary>
    public long MaxFileBytes { get; init; } = long.MaxValue;

    // The generated ToString method would print the configuration, which may contain a token.
    public override string ToString() => $"git {Arguments[0]} in {Directory}";
}

/// <param name="Output">The standard output, truncated to the size limit.</param>
/// <param name="Errors">The last part of the standard error output.</param>
internal sealed record GitResult(int ExitCode, string Output, string Errors)
{
    /// <summary>The reason that the process was terminated for excessive memory use, or null if it was not terminated.</summary>
    public string? TerminationReason { get; init; }
}
