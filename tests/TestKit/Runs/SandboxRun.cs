using System.Collections.Concurrent;
using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// The parts that all end-to-end runs share: a temporary folder, the sandbox, a clone of the repository and the operator's log.
/// </summary>
internal sealed class SandboxRun : IAsyncDisposable
{
    /// <summary>The files of the status branch that the test has waited for. Failure messages show them.</summary>
    private readonly ConcurrentDictionary<string, bool> _statusFiles = new();

    private SandboxRun(string folder, SandboxEnvironment environment, DesiredStateClone clone, OperatorLog log)
    {
        (Folder, Environment, Clone, Log) = (folder, environment, clone, log);
        Watchdog = new(environment.FindUnexpectedExit, ReadProgress, DescribeAsync);
    }

    public static string OperatorProgram => DemoPrograms.Beside.Operator;

    public string Folder { get; }

    /// <summary>The folder with the logs, the operator's configuration and the volumes.</summary>
    public string EnvironmentFolder => EnvironmentFolderIn(Folder);

    /// <summary>The file in which the operator records its passes.</summary>
    public string Recording => SandboxEnvironment.RecordingIn(EnvironmentFolder);

    public SandboxEnvironment Environment { get; }

    public DesiredStateClone Clone { get; }

    public OperatorLog Log { get; }

    public RunWatchdog Watchdog { get; }

    public bool IsOperatorUninstalled { get; private set; }

    /// <summary>Whether the test has edited an object or injected a fault. Any other run fails if it commits drift.</summary>
    public bool MayHaveDrift { get; set; }

    public static string EnvironmentFolderIn(string folder) => Path.Combine(folder, "environment");

    /// <summary>Starts the sandbox, but not the operator.</summary>
    /// <param name="folder">A temporary folder. It is deleted at the end unless the test has failed.</param>
    public static async Task<SandboxRun> StartAsync(string folder, EnvironmentOptions options, CancellationToken cancellationToken)
    {
        var log = new OperatorLog();
        var environment = await SandboxEnvironment.StartAsync(options, log.Add, cancellationToken);
        try
        {
            return new(folder, environment, await EmptyRepository.CloneAsync(environment, folder, cancellationToken), log);
        }
        catch
        {
            await environment.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns a command line of the operator's program that uses the running operator's configuration.</summary>
    public string[] OperatorCommand(IReadOnlyList<string> arguments) =>
        [OperatorProgram, .. arguments, "--config", Path.Combine(EnvironmentFolder, "operator.yaml")];

    /// <summary>Runs kubectl as the administrator. The watchdog aborts a command that blocks, such as <c>kubectl wait</c>.</summary>
    public Task<string> KubectlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        RealApiServer.SkipKubeletCalls(Environment, arguments);
        MayHaveDrift |= arguments.Any(word => word is "delete" or "patch" or "scale" or "label" or "annotate" or "set" or "drain");
        return Watchdog.GuardAsync(
            $"kubectl {string.Join(' ', arguments)}",
            token => Environment.KubectlAsync(arguments, token),
            cancellationToken
        );
    }

    /// <summary>Waits until a file on the status branch satisfies a condition, and returns its content.</summary>
    /// <param name="holds">Receives null while the file does not exist.</param>
    public async Task<string> UntilFileAsync(string file, string expected, Func<string?, bool> holds, CancellationToken cancellationToken)
    {
        _statusFiles[file] = true;
        return await Watchdog.PollAsync($"{expected} in {file}", token => Clone.StatusAsync(file, token), holds, cancellationToken) ?? "";
    }

    /// <summary>Stops the operator process and deletes its CRDs, permissions and namespace with the documented command.</summary>
    public async Task UninstallOperatorAsync(CancellationToken cancellationToken)
    {
        await Environment.KillOperatorAsync();

        // The sandbox can report unused permissions only while the roles exist.
        await OperatorPermissionAudit.NoteAsync(Environment);
        IsOperatorUninstalled = true;
        await KubectlAsync(["delete", "--ignore-not-found", "-k", Checkout.Deploy], cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (!IsOperatorUninstalled && Environment.FindUnexpectedExit() is null)
            {
                await OperatorPermissionAudit.NoteAsync(Environment);
                await AssertNoDriftCommittedAsync();
            }
        }
        finally
        {
            await Environment.DisposeAsync();
        }

        RunFolderCleanupAttribute.Schedule(Folder);
    }

    /// <summary>
    /// Returns a value that changes when the run makes progress. The log of an operator in a pod is not captured, so commits to the status
    /// branch also count as progress.
    /// </summary>
    private string ReadProgress()
    {
        var statusRef = Path.Combine(Environment.Repository, "refs", "heads", GitContext.StatusBranch);
        return $"{Log.DistinctMessages} {File.GetLastWriteTimeUtc(statusRef).Ticks}";
    }

    private async Task AssertNoDriftCommittedAsync()
    {
        if (MayHaveDrift)
        {
            return;
        }

        string[] search = ["log", "--all", "--patch", "--max-count=2", "-G", "class: (drift|immutable|domain)", "--", "drift/*.yaml"];
        var commits = await ProgramRun.OutputAsync(["git", "-C", Environment.Repository, .. search], null, CancellationToken.None);
        Assert.True(commits.Length == 0, $"The operator reported its own work as drift:\n{commits}");
    }

    private async Task<string> DescribeAsync(CancellationToken cancellationToken)
    {
        var sections = new List<string>();
        foreach (var file in _statusFiles.Keys.Order(StringComparer.Ordinal))
        {
            sections.Add($"--- {file}\n{await Clone.StatusAsync(file, cancellationToken) ?? "(does not exist)"}");
        }

        return string.Join('\n', [.. sections, $"--- operator log\n{Log.Tail}"]);
    }
}
