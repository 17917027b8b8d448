namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Runs the operator in a pod, installed from deploy/. Also simulates a user on another machine, who has a clone of the repository and a
/// kubeconfig.
/// </summary>
internal sealed class RemoteUserFixture : IAsyncDisposable
{
    private readonly string _folder;
    private readonly SandboxEnvironment _environment;
    private readonly DesiredStateClone _clone;

    private RemoteUserFixture(string folder, SandboxEnvironment environment, DesiredStateClone clone) =>
        (_folder, _environment, _clone, Commands) = (folder, environment, clone, new(environment, folder));

    public OutsideCommands Commands { get; }

    /// <summary>The folder in the clone that contains the manifests.</summary>
    public string Documents => Path.Combine(_clone.Folder, "clusters");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<RemoteUserFixture> StartAsync(int replicas = 1)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var folder = Directory.CreateTempSubdirectory("outside-").FullName;
        var environment = await SandboxEnvironment.StartAsync(
            new(DemoPrograms.Beside, Path.Combine(folder, "environment"), Binaries.Folder, null),
            _ => { },
            Token
        );
        try
        {
            var scene = new RemoteUserFixture(folder, environment, await EmptyRepository.CloneAsync(environment, folder, Token));
            await scene.DeployAsync(replicas);
            return scene;
        }
        catch
        {
            await environment.DisposeAsync();
            throw;
        }
    }

    public Task<string> KubectlAsync(params IReadOnlyList<string> arguments) => _environment.KubectlAsync(arguments, Token);

    /// <summary>Runs the CLI in a pod of the operator.</summary>
    public Task<ProgramRun.Result> RunInPodAsync(string pod, params string[] arguments)
    {
        string[] kubectl = [Binaries.Kubectl, "--kubeconfig", _environment.Kubeconfig, "-n", OperatorAccess.Namespace];
        return ProgramRun.RunAsync([.. kubectl, "exec", pod, "--", "/app/gitops-operator", .. arguments], null, Token);
    }

    /// <inheritdoc cref="SandboxEnvironment.InjectFaultAsync"/>
    public Task FaultAsync(string injectedFault, string pod) => _environment.InjectFaultAsync(injectedFault, pod, Token);

    public void Write(string file, string text) => File.WriteAllText(Path.Combine(Documents, file), text);

    public Task<string> PushAsync(string subject) => _clone.PushAsync(subject, Token);

    /// <summary>Pushes the local edits as the head of a pull request, without changing the main branch.</summary>
    public async Task ProposeAsync(int number)
    {
        await _clone.BranchAsync($"pull-{number}", Token);
        await _clone.PushAsync("A proposal", Token);
        await _clone.PushAsAsync($"refs/pull/{number}/head", Token);
        await _clone.SwitchAsync("main", Token);
    }

    /// <summary>Returns the steps that the operator reports having run for a cluster, oldest first.</summary>
    public async Task<IReadOnlyList<string>> StepsAsync(string kubeconfig, string cluster)
    {
        var events = await Commands.RunAsync(kubeconfig, ["events", cluster, "--output", "json"], Token);
        using var read = JsonDocument.Parse(events.Output);
        return [.. read.RootElement.GetProperty("events").EnumerateArray().Select(item => item.GetProperty("message").GetString()!)];
    }

    public async ValueTask DisposeAsync()
    {
        await _environment.DisposeAsync();
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
        {
            TestContext.Current.SendDiagnosticMessage($"The logs are in {_folder}");
            return;
        }

        Directory.Delete(_folder, recursive: true);
    }

    private async Task DeployAsync(int replicas)
    {
        var overlay = await DeployOverlay.WriteAsync(
            _folder,
            Checkout.Deploy,
            _environment.GitInside,
            new(replicas) { Settings = "prometheus: {enabled: true}" },
            Token
        );
        await KubectlAsync("apply", "-k", overlay);
        string[] rights = ["-n", OperatorAccess.Namespace, "apply"];
        await KubectlAsync([
            .. rights,
            "-f",
            Checkout.File("deploy", "prometheus", "definitions.yaml"),
            "-f",
            Checkout.File("deploy", "prometheus", "rbac.yaml"),
        ]);
        await PrometheusAccess.GrantAsync(_environment, Token);
        await KubectlAsync("-n", OperatorAccess.Namespace, "rollout", "status", "deployment/gitops-operator", TestWaitLimit.Argument);
    }
}
