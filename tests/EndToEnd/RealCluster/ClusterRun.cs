using System.Collections.Concurrent;
using GitOpsOperator.Sandbox.Git;
using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>The namespaces and the Git repository of one test on real Kubernetes.</summary>
internal sealed class ClusterRun : IAsyncDisposable
{
    public const string DatabaseNamespace = "shop";

    /// <summary>The namespace of examples/prometheus/access.yaml.</summary>
    public const string MonitoringNamespace = "monitoring";

    /// <summary>The namespaces in which the operator or its workloads run.</summary>
    public static readonly string[] Namespaces = [DatabaseNamespace, MonitoringNamespace, OperatorAccess.Namespace];

    private static readonly string[] AllNamespaces = [.. Namespaces, GatewayPod.Namespace];

    /// <summary>The cluster-scoped objects that a test creates without Helm, and deletes at its end.</summary>
    private static readonly string[] ClusterObjects =
    [
        $"mutatingwebhookconfiguration/{InjectingWebhook.Name}",
        "clusterrole/prometheus-targets",
        .. AllNamespaces.Select(name => $"namespace/{name}"),
    ];

    private readonly GitHttpServer _git;
    private readonly PodRelay _relay;

    /// <summary>The last content of each status file that the test has waited for. Failure messages show them.</summary>
    private readonly ConcurrentDictionary<string, string> _statusFiles = new();

    private ClusterRun(string folder, string[] workers, GitHttpServer git, DesiredStateClone clone)
    {
        (Folder, Workers, _git, Clone) = (folder, workers, git, clone);
        _relay = GatewayPod.Relay(GatewayPod.GitPort, git.Address.Port, folder);
        Watchdog = new(() => null, () => string.Concat(_statusFiles.Values), DescribeAsync) { StallLimit = TimeSpan.FromMinutes(6) };
    }

    public static string GitUrl => $"http://{GatewayPod.Host}:{GatewayPod.GitPort}/clusters.git";

    public string Folder { get; }

    public DesiredStateClone Clone { get; }

    /// <summary>The first worker runs the gateway and the database client, so a test must not drain or stop it.</summary>
    public string[] Workers { get; }

    public RunWatchdog Watchdog { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<ClusterRun> StartAsync()
    {
        var workers = await ListWorkersAsync();
        Assert.True(workers.Length == 3, $"the cluster must have exactly three worker nodes, but it has {workers.Length}");
        var existing = await ListAsync(["get", .. ClusterObjects, "--ignore-not-found", "-o", "name"]);
        Assert.True(existing.Length == 0, $"cannot run the test, because it would delete {string.Join(", ", existing)}. Use a new cluster");

        foreach (var name in AllNamespaces)
        {
            await KubectlAsync("create", "namespace", name, "--save-config");
            await KubectlAsync("-n", name, "wait", "--for=create", "serviceaccount/default", WaitLimit);
        }

        await GatewayPod.StartAsync(workers[0]);
        var folder = Directory.CreateTempSubdirectory("real-cluster-").FullName;
        var repository = Path.Combine(folder, "git", "clusters.git");
        await BareRepository.CreateAsync(repository, Token);
        var empty = Directory.CreateDirectory(Path.Combine(folder, "empty", "clusters")).Parent!.FullName;
        var clone = await DesiredStateClone.CreateAsync(
            Path.Combine(folder, "clone"),
            new(repository),
            repository,
            empty,
            GitContext.StatusBranch,
            Token
        );
        return new(folder, workers, await GitHttpServer.StartAsync(new() { Root = Path.Combine(folder, "git") }, Token), clone);
    }

    /// <summary>Runs one scenario, and logs its duration.</summary>
    public static async Task StepAsync(string name, Func<Task> step)
    {
        var start = TimeProvider.System.GetTimestamp();
        Log($"{name}: started");
        await step();
        Log($"{name}: passed in {TimeProvider.System.GetElapsedTime(start).TotalSeconds:0} s");
    }

    public static void Log(string line) => TestContext.Current.TestOutputHelper?.WriteLine(line);

    /// <summary>Commits a manifest, and returns the commit ID.</summary>
    public async Task<string> CommitAsync(string file, string yaml)
    {
        await File.WriteAllTextAsync(Path.Combine(Clone.Folder, "clusters", file), yaml, Token);
        return await Clone.PushAsync($"Update {file}", Token);
    }

    /// <summary>Waits until a cluster's file on the status branch satisfies a condition.</summary>
    /// <param name="cluster">The cluster's status file without its extension, such as <c>shop/orders</c>.</param>
    public async Task<StatusFile> UntilAsync(string cluster, string expected, Func<StatusFile, bool> holds) =>
        StatusFile.Parse(await UntilFileAsync($"status/{cluster}.yaml", expected, yaml => holds(StatusFile.Parse(yaml))));

    public async Task<string> UntilFileAsync(string file, string expected, Func<string, bool> holds) =>
        await Watchdog.PollAsync(
            $"{expected} in {file}",
            async token => _statusFiles[file] = await Clone.StatusAsync(file, token) ?? "",
            text => text.Length > 0 && holds(text),
            Token
        );

    /// <summary>Deletes everything that the test has created. A failed test skips this step, so that you can inspect the cluster.</summary>
    public static Task ClearAsync() => KubectlAsync(["delete", .. ClusterObjects, "--ignore-not-found", WaitLimit]);

    public async ValueTask DisposeAsync()
    {
        await _relay.DisposeAsync();
        await _git.DisposeAsync();
        RunFolderCleanupAttribute.Schedule(Folder);
    }

    private async Task<string> DescribeAsync(CancellationToken cancellationToken)
    {
        var sections = _statusFiles.Select(file => $"--- {file.Key}\n{file.Value}").ToList();
        string[][] queries =
        [
            ["get", "pods,pvc", "--all-namespaces", "-o", "wide"],
            ["events", "--all-namespaces", "--types=Warning"],
            ["-n", OperatorAccess.Namespace, "logs", "-l", "app.kubernetes.io/name=gitops-operator", "-c", "operator", "--tail=40"],
        ];
        foreach (var query in queries)
        {
            var result = await ProgramRun.RunAsync(KubectlCommand(query), null, cancellationToken);
            sections.Add($"--- kubectl {string.Join(' ', query)}\n{result.Output}{result.Error}");
        }

        return string.Join('\n', sections);
    }
}
