using System.ComponentModel;
using GitOpsOperator.Specs.Processes;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Runs <c>git</c> in a local repository with resource limits. If the call is canceled, this class kills the entire process tree.
/// </summary>
/// <param name="gitExecutable">The path of the Git executable, or its name in PATH.</param>
/// <param name="isLinux">False to avoid the system calls that only Linux has.</param>
internal sealed partial class GitProgram(string gitExecutable, bool isLinux)
{
    /// <summary>The fix to suggest if a required program is missing or too old.</summary>
    public const string InstallationAdvice = "Install Git 2.32 or later. SSH repositories also require an SSH client";

    /// <summary>The first Git version that supports GIT_CONFIG_GLOBAL, which the operator uses to pass the token and the proxy.</summary>
    private static readonly Version MinVersion = new(2, 32);

    /// <summary>The end of the output is kept, because Git prints the cause of a failure last.</summary>
    private const int MaxErrorLength = 16 * 1024;

    private bool _isVersionChecked;

    /// <summary>The ID of the most recently started Git process. Tests use the ID to verify that the process has exited.</summary>
    public int LastId { get; private set; }

    /// <param name="onProgress">
    /// A callback that receives the error output. With <c>--progress</c>, Git writes at least once a second while it receives data.
    /// </param>
    /// <exception cref="IOException">Git cannot be started or is too old.</exception>
    public async Task<ChildExit> RunAsync(GitCall call, Action<string> onProgress, CancellationToken cancellationToken)
    {
        if (!_isVersionChecked)
        {
            await ThrowIfVersionTooOldAsync(call, onProgress, cancellationToken);
            _isVersionChecked = true;
        }

        using var configuration = isLinux ? SecretFile.CreateInMemory(call.Configuration) : SecretFile.CreateOnDisk(call.Configuration);
        var command = CreateCommand(call, configuration.Path, onProgress) with
        {
            SharedMemory = call.Share?.CreateMemoryClaim("git"),
            OnStarted = processId => LastId = processId,
        };
        return await RunCommandAsync(command, cancellationToken);
    }

    private async Task ThrowIfVersionTooOldAsync(GitCall call, Action<string> onProgress, CancellationToken cancellationToken)
    {
        var versionCall = call with { Arguments = ["--version"], Input = "" };
        var exit = await RunCommandAsync(CreateCommand(versionCall, configurationFile: "/dev/null", onProgress), cancellationToken);
        if (Version.TryParse(VersionNumberPattern().Match(exit.Output).Value, out var version) && version < MinVersion)
        {
            throw new IOException($"{gitExecutable} version {version} is too old. {InstallationAdvice}");
        }
    }

    private ChildCommand CreateCommand(GitCall call, string configurationFile, Action<string> onProgress)
    {
        var program = ProgramFile.Find(gitExecutable) ?? throw CreateStartError("not found in PATH", cause: null);
        return new(program, [.. call.Arguments])
        {
            WorkingDirectory = call.Directory,
            Input = call.Input,
            IsLinux = isLinux,

            // Git reads its standard input before it starts a fetch, so these limits take effect before any data is transferred.
            KernelLimits = new(call.Limits.MaxMemoryBytes, call.MaxFileBytes),
            MaxErrorLength = MaxErrorLength,
            KeepsEndOfErrors = true,
            OnErrorOutput = onProgress,
            Variables =
            {
                ["LC_ALL"] = "C",

                // Override HOME so that Git does not send credentials from the user's .netrc file.
                ["HOME"] = call.Directory,
                ["GIT_CONFIG_NOSYSTEM"] = "1",
                ["GIT_CONFIG_GLOBAL"] = configurationFile,
                ["GIT_TERMINAL_PROMPT"] = "0",
                ["GIT_ALLOW_PROTOCOL"] = call.Protocol,

                // Git 3.0 uses a bare repository only if it is named explicitly. This also prevents a fallback to a repository in a parent
                // folder.
                ["GIT_DIR"] = ".",

                // Request protocol version 2 for transports that run a command. Over HTTP, Git requests that version automatically.
                ["GIT_PROTOCOL"] = "version=2",
            },
        };
    }

    private async Task<ChildExit> RunCommandAsync(ChildCommand command, CancellationToken cancellationToken)
    {
        try
        {
            return await ChildProcess.RunAsync(command, cancellationToken);
        }
        catch (Win32Exception exception) when (!Directory.Exists(command.WorkingDirectory))
        {
            throw new CorruptMirrorException(
                $"The local Git mirror in {command.WorkingDirectory} is missing. The operator rebuilds the mirror automatically.",
                exception
            );
        }
        catch (Win32Exception exception)
        {
            throw CreateStartError(exception.Message, exception);
        }
    }

    private IOException CreateStartError(string reason, Exception? cause) =>
        new($"cannot start {gitExecutable}, which the operator needs to fetch and push: {reason}. {InstallationAdvice}", cause);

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
    public string Configuration { get; init; } = GitConfiguration.BaseSettings;

    /// <summary>The only permitted transport, as a GIT_ALLOW_PROTOCOL value. An empty string disables all transports.</summary>
    public string Protocol { get; init; } = "";

    public required RepositoryLimits Limits { get; init; }

    public RepositoryShare? Share { get; init; }

    /// <summary>The maximum size of a file that the process can write, in bytes.</summary>
    public long MaxFileBytes { get; init; } = long.MaxValue;

    // The generated ToString method would print the configuration, which may contain a token.
    public override string ToString() => $"git {Arguments[0]} in {Directory}";
}
