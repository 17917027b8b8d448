using System.Collections.Concurrent;
using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.EndToEnd.Tests.Kustomize;

/// <summary>
/// Runs a sandbox whose operator watches the <c>clusters</c> folder of a repository. Each test defines the repository's layout.
/// </summary>
internal sealed class KustomizeRun : IAsyncDisposable
{
    private readonly string _folder;
    private readonly ConcurrentQueue<string> _log;
    private readonly SandboxEnvironment _sandbox;
    private readonly DesiredStateClone _clone;

    private KustomizeRun(string folder, ConcurrentQueue<string> log, SandboxEnvironment sandbox, DesiredStateClone clone) =>
        (_folder, _log, _sandbox, _clone) = (folder, log, sandbox, clone);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Starts the sandbox, but not the operator.</summary>
    /// <param name="kubeAssets">The folder of a real kube-apiserver. If null, <c>TEST_KUBERNETES</c> selects the API server.</param>
    /// <param name="settings">Further lines of the repository's configuration.</param>
    public static async Task<KustomizeRun> CreateAsync(FakeGitHub? forge = null, string? kubeAssets = null, params string[] settings)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        kubeAssets ??= RealApiServer.AssetsIfChosen();
        var folder = Directory.CreateTempSubdirectory("end-to-end-").FullName;
        if (forge is not null)
        {
            var token = Path.Combine(folder, "token");
            await File.WriteAllTextAsync(token, FakeGitHub.Token, Token);
            var reviews = $"forge: github, api: \"{forge.Api}\", repository: acme/clusters, tokenFile: {token}, interval: 1s";
            settings = [.. settings, $"pullRequests: {{{reviews}}}"];
        }

        var log = new ConcurrentQueue<string>();
        var sandbox = await SandboxEnvironment.StartAsync(
            new(DemoPrograms.Beside, Path.Combine(folder, "environment"), Binaries.Folder, kubeAssets)
            {
                Deploy = Checkout.Deploy,
                Reach = forge is null ? [] : [forge.Api.Port],
                RepositorySettings = settings,
            },
            log.Enqueue,
            Token
        );
        try
        {
            return new(folder, log, sandbox, await EmptyRepository.CloneAsync(sandbox, folder, Token));
        }
        catch
        {
            await sandbox.DisposeAsync();
            throw;
        }
    }

    public void StartOperator() => _sandbox.StartOperator();

    /// <summary>Kills the operator and starts it again.</summary>
    /// <param name="whileStopped">Runs while no operator is running.</param>
    public async Task RestartOperatorAsync(Func<Task>? whileStopped = null)
    {
        await _sandbox.KillOperatorAsync();
        if (whileStopped is not null)
        {
            await whileStopped();
        }

        _log.Clear();
        StartOperator();
    }

    /// <summary>Changes the <c>render</c> setting from <c>plain</c> to <c>kustomize</c>.</summary>
    public async Task SwitchToKustomizeAsync()
    {
        var file = Path.Combine(_folder, "environment", "operator.yaml");
        var configuration = await File.ReadAllTextAsync(file, Token);
        await File.WriteAllTextAsync(file, configuration.Replace("render: plain", "render: kustomize", StringComparison.Ordinal), Token);
    }

    /// <summary>Writes, commits and pushes files. Paths are relative to the repository root.</summary>
    /// <returns>The hash of the commit.</returns>
    public async Task<string> CommitAsync(params (string Path, string Content)[] files)
    {
        foreach (var (path, content) in files)
        {
            var file = Path.Combine(_clone.Folder, path);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            await File.WriteAllTextAsync(file, content, Token);
        }

        return await _clone.PushAsync($"Change {files[0].Path}", Token);
    }

    /// <returns>The head commit of the pull request.</returns>
    public async Task<string> OpenPullRequestAsync(FakeGitHub forge, int number, params (string Path, string Content)[] files)
    {
        await _clone.BranchAsync($"pull-{number}", Token);
        var head = await CommitAsync(files);
        await _clone.PushAsAsync($"refs/pull/{number}/head", Token);
        await _clone.SwitchAsync("main", Token);
        forge.Open(number, head);
        return head;
    }

    public async Task MergeAsync(FakeGitHub forge, int number) => forge.Merge(number, await _clone.MergeAsync($"pull-{number}", Token));

    public Task<string> KubectlAsync(params string[] arguments) => _sandbox.KubectlAsync(arguments, Token);

    /// <summary>Applies manifests with server-side apply, and takes ownership of conflicting fields.</summary>
    public async Task<string> ApplyAsync(string manifests, params string[] arguments)
    {
        var file = Path.Combine(_folder, "applied.yaml");
        await File.WriteAllTextAsync(file, manifests, Token);
        return await KubectlAsync(["apply", "--server-side", "--force-conflicts", "-f", file, .. arguments]);
    }

    /// <summary>Lists every pod with its UID and restart counts, and every StatefulSet with its UID and spec.</summary>
    public async Task<string[]> ListWorkloadsAsync()
    {
        var pods = await ListAsync("pods", "{.status.containerStatuses[*].restartCount}");
        var sets = await ListAsync("statefulsets", "{.spec}");
        Assert.NotEmpty(pods);
        Assert.NotEmpty(sets);
        return [.. pods, .. sets];

        async Task<string[]> ListAsync(string kind, string fields)
        {
            var template = $$"""jsonpath={range .items[*]}{.metadata.name} {.metadata.uid} {{fields}}{"\n"}{end}""";
            var lines = await KubectlAsync("get", kind, "--all-namespaces", "-o", template);
            return lines.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
    }

    /// <summary>Queries etcd directly for the number of started voting members in the cluster <c>orders</c>.</summary>
    public async Task<int> CountVotersAsync(string @namespace)
    {
        var endpoint = $"http://orders-0-0.orders-peers.{@namespace}.svc:2379";
        var etcdctl = Binaries.Etcdctl(KustomizeManifests.EtcdVersion);
        var members = await _sandbox.ExecuteAsync([etcdctl, "--endpoints", endpoint, "member", "list"], Token);
        return members.Split('\n').Count(line => line.Split(", ") is [_, "started", .., "false"]);
    }

    /// <summary>Returns the configuration that a Prometheus process has loaded.</summary>
    public async Task<string> ReadPrometheusConfigurationAsync(string @namespace, string pod)
    {
        var address = await KubectlAsync("-n", @namespace, "get", "pod", pod, "-o", "jsonpath={.status.podIP}");
        return await _sandbox.ExecuteAsync(["curl", "-sS", $"http://{address.Trim()}:9090/api/v1/status/config"], Token);
    }

    /// <summary>Waits until a file of the status branch reports a converged cluster at a commit.</summary>
    public Task WaitForConvergedAsync(string file, string commit, int members) =>
        WaitForStatusAsync(file, text =>
            text.Length > 0
            && StatusFile.Parse(text) is { Phase: "Converged" } status
            && status.Revision == commit
            && status.Members.Count(member => member.Healthy) == members
        );

    public Task<string> WaitForStatusAsync(string file, Func<string, bool> condition) =>
        WaitAsync(async () => await _clone.StatusAsync(file, Token) ?? "", condition);

    /// <summary>Waits until the log of the current operator process contains the given text.</summary>
    public Task WaitForLogAsync(string text) => WaitForTextAsync(() => Task.FromResult(string.Join('\n', _log)), text);

    public Task WaitForCommentAsync(FakeGitHub forge, int number, string text) =>
        WaitForTextAsync(
            () => Task.FromResult(string.Join('\n', forge.Written.Where(item => item.Number == number).Select(item => item.Body))),
            text
        );

    public Task<string> WaitForTextAsync(Func<Task<string>> read, string text) =>
        WaitAsync(read, response => response.Contains(text, StringComparison.Ordinal));

    public Task<string> WaitAsync(Func<Task<string>> read, Func<string, bool> condition) =>
        Eventually.ReturnsAsync(read, condition, response => $"{response}\n{string.Join('\n', _log.TakeLast(40))}", Token);

    public async ValueTask DisposeAsync()
    {
        await OperatorPermissionAudit.NoteAsync(_sandbox);
        await _sandbox.DisposeAsync();
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
        {
            TestContext.Current.SendDiagnosticMessage($"The logs are in {_folder}");
            return;
        }

        Directory.Delete(_folder, recursive: true);
    }
}
