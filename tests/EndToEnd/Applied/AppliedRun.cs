using System.Text;

namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>
/// A sandbox with a real API server, in which Helm installs the operator's chart. The operator runs in a pod, so it has exactly the chart's
/// configuration, CRDs and permissions.
/// </summary>
internal sealed partial class AppliedRun : IAsyncDisposable
{
    public const string Release = "gitops-operator";

    private const string Values = """
        replicas: 1
        config:
          appliedObjects: {enabled: true}
          repositories: []
          valkey: {enabled: true}
          timing: {statusWindow: 1s, settle: 5s}
        """;

    private readonly RunWatchdog _watchdog;

    private AppliedRun(SandboxRun sandbox)
    {
        Sandbox = sandbox;
        _watchdog = new(sandbox.Environment.FindUnexpectedExit, ReadProgress, DescribeAsync);
    }

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public SandboxRun Sandbox { get; }

    /// <summary>The Helm argument that adds the sandbox's repository to the operator's configuration.</summary>
    public string WithRepository =>
        "--set-json=config.repositories="
        + $$"""[{"name": "clusters", "url": "{{Sandbox.Environment.GitInside}}", "path": "clusters", "interval": "2s"}]""";

    private string Chart => Path.Combine(Sandbox.Folder, "chart");

    public static async Task<AppliedRun> StartWithoutOperatorAsync()
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        Binaries.RequireTool("helm");
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, "valkey-server")), "Valkey is missing. Run make binaries");
        var assets = RealApiServer.Assets();
        var folder = Directory.CreateTempSubdirectory("applied-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, SandboxRun.EnvironmentFolderIn(folder), Binaries.Folder, assets);
        return new(await SandboxRun.StartAsync(folder, options, Token));
    }

    /// <summary>Installs or upgrades the operator, and waits until its previous pod has stopped.</summary>
    /// <param name="options">Helm arguments. The options of earlier calls are not kept.</param>
    public async Task InstallOperatorAsync(params string[] options)
    {
        await CopyChartAsync();
        var values = await WriteFileAsync("values.yaml", Values);
        await HelmAsync([
            "upgrade",
            "--install",
            Release,
            Chart,
            "-n",
            OperatorAccess.Namespace,
            "--create-namespace",
            "--wait",
            "-f",
            values,
            .. options,
        ]);
        await WaitUntilAsync("the end of the operator's previous pod", async () =>
            await ReadOperatorPodsAsync("{..deletionTimestamp}") == ""
        );
    }

    /// <summary>Commits the chart to the folder <c>chart</c>, with the values in <c>sandbox.yaml</c>, and returns the commit.</summary>
    public async Task<string> CommitChartAsync()
    {
        await CopyChartAsync();
        Directory.Move(Chart, Path.Combine(Sandbox.Clone.Folder, "chart"));
        return await CommitAsync("sandbox.yaml", Values, "chart");
    }

    public async Task UninstallOperatorAsync()
    {
        await HelmAsync("uninstall", Release, "-n", OperatorAccess.Namespace, "--wait");
        await WaitForOperatorToStopAsync();
    }

    /// <summary>Stops the operator, runs an action, and starts the operator again.</summary>
    public async Task WhileOperatorIsDownAsync(Func<Task> action)
    {
        await KubectlAsync("-n", OperatorAccess.Namespace, "scale", $"deployment/{Release}", "--replicas=0");
        await WaitForOperatorToStopAsync();
        await action();
        await KubectlAsync("-n", OperatorAccess.Namespace, "scale", $"deployment/{Release}", "--replicas=1");
        await KubectlAsync("-n", OperatorAccess.Namespace, "rollout", "status", $"deployment/{Release}");
    }

    public Task<string> KubectlAsync(params string[] arguments) =>
        GuardAsync($"kubectl {string.Join(' ', arguments)}", token => Sandbox.Environment.KubectlAsync(arguments, token));

    /// <summary>Returns kubectl's error message, and fails the test if kubectl succeeds.</summary>
    public Task<string> FailKubectlAsync(params string[] arguments) => FailAsync(Binaries.Kubectl, arguments);

    public async Task ApplyAsync(string manifest, params string[] options) =>
        await KubectlAsync(["apply", "-f", await WriteFileAsync("manifest.yaml", manifest), .. options]);

    public Task<string> HelmAsync(params string[] arguments) => RunHelmAsync("helm", arguments);

    /// <summary>Helm 3 reads no status of a custom resource, so its <c>--wait</c> does not wait for a cluster.</summary>
    public Task<string> Helm3Async(params string[] arguments) => RunHelmAsync("helm3", arguments);

    /// <inheritdoc cref="FailHelmAsync"/>
    public Task<string> FailHelm3Async(params string[] arguments) =>
        FailAsync(Binaries.RequireTool("helm3"), [.. arguments, TestWaitLimit.Argument]);

    /// <summary>Runs <c>plan</c> inside the sandbox's network, with the configuration of the installed operator.</summary>
    /// <param name="arguments">For example, <c>--revision</c> with a branch for the plan of a pull request.</param>
    public async Task<ProgramRun.Result> PlanAsync(params string[] arguments)
    {
        var settings = await KubectlAsync("-n", OperatorAccess.Namespace, "get", $"configmap/{Release}-config", "-o", "jsonpath={.data.*}");
        string[] command = [SandboxRun.OperatorProgram, "plan", .. arguments, "--config", await WriteFileAsync("plan.yaml", settings)];
        var result = await GuardAsync("the plan", token => Sandbox.Environment.RunAsync(command, token));
        TestContext.Current.TestOutputHelper?.WriteLine($"$ plan {string.Join(' ', arguments)}\n{result.Output}{result.Error}");
        return result;
    }

    /// <summary>Plans the apply of manifests, such as the output of <c>helm template</c>.</summary>
    public async Task<ProgramRun.Result> PlanApplyAsync(string manifests) =>
        await PlanAsync(await WriteFileAsync("planned.yaml", manifests), "--namespace=default");

    /// <summary>Returns Helm's error message. Helm gets the test's whole time, so a Helm that keeps waiting fails the test.</summary>
    public Task<string> FailHelmAsync(params string[] arguments) =>
        FailAsync(Binaries.RequireTool("helm"), [.. arguments, TestWaitLimit.Argument]);

    /// <summary>Writes a chart that consists of one manifest, and returns its folder.</summary>
    public async Task<string> WriteChartAsync(string manifest)
    {
        await WriteFileAsync("application/templates/manifest.yaml", manifest);
        return Path.GetDirectoryName(
            await WriteFileAsync("application/Chart.yaml", "{apiVersion: v2, name: application, version: 1.0.0}")
        )!;
    }

    /// <param name="path">The path in the run's folder.</param>
    /// <returns>The absolute path.</returns>
    public async Task<string> WriteFileAsync(string path, string text)
    {
        var file = Path.Combine(Sandbox.Folder, path);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, text, Token);
        return file;
    }

    /// <summary>Commits a file, by default in the folder that the operator reads, and returns the commit.</summary>
    public async Task<string> CommitAsync(string file, string text, string folder = "clusters")
    {
        await WriteFileAsync(Path.Combine(Sandbox.Clone.Folder, folder, file), text);
        return await Sandbox.Clone.PushAsync($"Change {file}", Token);
    }

    /// <summary>Runs a command inside the sandbox's network.</summary>
    public async Task<string> ExecuteAsync(params string[] command) =>
        (await GuardAsync(Path.GetFileName(command[0]), token => Sandbox.Environment.ExecuteAsync(command, token))).Trim();

    public async Task<Dictionary<string, string>> ReadSecretAsync(string space, string name) =>
        JsonNode
            .Parse(await KubectlAsync("-n", space, "get", "secret", name, "-o", "jsonpath={.data}"))!
            .AsObject()
            .ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetString(Convert.FromBase64String($"{entry.Value}")));

    public Task WaitUntilAsync(string expected, Func<Task<bool>> condition) => _watchdog.UntilAsync(expected, _ => condition(), Token);

    public ValueTask DisposeAsync() => Sandbox.DisposeAsync();

    private Task<T> GuardAsync<T>(string expected, Func<CancellationToken, Task<T>> wait) => _watchdog.GuardAsync(expected, wait, Token);

    private Task<string> RunHelmAsync(string tool, string[] arguments) =>
        GuardAsync($"{tool} {string.Join(' ', arguments)}", token =>
            ProgramRun.OutputAsync(CreateCommand(Binaries.RequireTool(tool), [.. arguments, TestWaitLimit.Argument]), null, token)
        );

    private string[] CreateCommand(string program, string[] arguments) =>
        [program, "--kubeconfig", Sandbox.Environment.Kubeconfig, .. arguments];

    private async Task<string> FailAsync(string program, string[] arguments)
    {
        var command = $"{Path.GetFileName(program)} {string.Join(' ', arguments)}";
        var result = await GuardAsync($"the failure of {command}", token =>
            ProgramRun.RunAsync(CreateCommand(program, arguments), null, token)
        );
        Assert.True(result.ExitCode != 0, $"{command} succeeded:\n{result.Output}{result.Error}");
        TestContext.Current.TestOutputHelper?.WriteLine($"$ {command}\n{result.Error}");
        return result.Error;
    }

    /// <summary>The sandbox has only the downloaded releases of Prometheus, so the copy's init containers use those.</summary>
    private async Task CopyChartAsync()
    {
        await ProgramRun.OutputAsync(["cp", "-r", Path.Combine(Checkout.Deploy, "chart"), Sandbox.Folder], null, Token);
        var deployment = Path.Combine(Chart, "templates", "deployment.yaml");
        var text = PrometheusTag().Replace(await File.ReadAllTextAsync(deployment, Token), Binaries.FindLatest("prometheus"));
        await File.WriteAllTextAsync(deployment, text, Token);
    }

    private Task WaitForOperatorToStopAsync() =>
        WaitUntilAsync("the end of the operator's pod", async () => await ReadOperatorPodsAsync("{.items[*].metadata.name}") == "");

    private Task<string> ReadOperatorPodsAsync(string fields) =>
        KubectlAsync("-n", OperatorAccess.Namespace, "get", "pods", "-o", $"jsonpath={fields}");

    private OperatorLog ReadOperatorLog()
    {
        var log = new OperatorLog();
        var folder = new DirectoryInfo(Path.Combine(Sandbox.EnvironmentFolder, "sandbox", "logs", OperatorAccess.Namespace));
        var files = folder.Exists ? folder.GetFiles("operator.log", SearchOption.AllDirectories) : [];
        foreach (var line in files.OrderBy(file => file.LastWriteTimeUtc).SelectMany(file => File.ReadLines(file.FullName)))
        {
            log.Add(line);
        }

        return log;
    }

    private string ReadProgress() => $"{Sandbox.Log.DistinctMessages} {ReadOperatorLog().DistinctMessages}";

    private async Task<string> DescribeAsync(CancellationToken cancellationToken)
    {
        var sections = new List<string>();
        foreach (var kind in (string[])["etcdclusters", "valkeys", "applications", "pods"])
        {
            var result = await ProgramRun.RunAsync(
                CreateCommand(Binaries.Kubectl, ["get", kind, "-A", "-o", "wide"]),
                null,
                cancellationToken
            );
            sections.Add($"--- {kind}\n{result.Output}{result.Error}");
        }

        return string.Join('\n', [.. sections, $"--- operator log\n{ReadOperatorLog().Tail}"]);
    }

    [GeneratedRegex(@"(?<=/prometheus:v)[0-9.]+")]
    private static partial Regex PrometheusTag();
}
