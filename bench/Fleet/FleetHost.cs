using System.Globalization;
using GitOpsOperator.Bench.Simulation;
using GitOpsOperator.Demo;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit;
using k8s;

namespace GitOpsOperator.Bench.Fleet;

/// <summary>A Kubernetes cluster in its own Linux namespaces, with either real or simulated etcd members.</summary>
/// <param name="process">The ID of a process inside the namespaces.</param>
/// <param name="kubeconfig">The kubeconfig for programs inside the namespaces.</param>
internal sealed class FleetHost(BackgroundProgram program, int process, string kubeconfig) : IAsyncDisposable
{
    private const string AccountFolder = "/run/secrets/kubernetes.io/serviceaccount";

    /// <summary>The command prefix that runs a program inside the namespaces.</summary>
    private string[] Enter =>
        [
            "nsenter",
            "--preserve-credentials",
            $"--target={process.ToString(CultureInfo.InvariantCulture)}",
            "--user",
            "--net",
            "--mount",
            "--pid",
            $"--wd={Directory.GetCurrentDirectory()}",
            "--",
        ];

    /// <summary>Starts the sandbox, which runs each member as a real etcd process.</summary>
    public static Task<FleetHost> StartRealAsync(string folder) => StartSandboxAsync(folder);

    public static async Task<FleetHost> StartSandboxAsync(string folder, params string[] flags)
    {
        string[] command = [DemoPrograms.Beside.Sandbox, "up", "--directory", folder, "--binaries", Binaries.Folder, .. flags];
        var program = await StartAsync(command, folder, () => File.Exists(SandboxState.PathIn(folder)));
        var state = SandboxState.Running(folder)!;
        return new(program, state.Pid, state.InsideKubeconfig);
    }

    public static async Task<FleetHost> StartSimulatedAsync(string folder)
    {
        string[] command =
        [
            "unshare",
            .. NamespaceSupport.Unshare,
            "dotnet",
            typeof(Simulator).Assembly.Location,
            Simulator.Command,
            folder,
        ];
        var isReady = false;
        var program = await StartAsync(command, folder, () => isReady, line => isReady |= line == Simulator.Ready);
        return new(program, ProcessTree.FindOnlyChild(program.Pid), Simulator.KubeconfigIn(folder));
    }

    public Task ApplyAsync(string file) => RunKubectlAsync("apply", "--server-side", "--validate=false", "-f", file);

    public Task<string> RunKubectlAsync(params string[] arguments) =>
        ProgramRun.OutputAsync([.. Enter, Binaries.Kubectl, "--kubeconfig", kubeconfig, .. arguments], null, CancellationToken.None);

    /// <summary>Returns the body of an HTTP response from inside the namespaces. The body is empty if the request fails.</summary>
    public async Task<string> GetAsync(string url) =>
        (
            await ProgramRun.RunAsync(
                [.. Enter, "curl", "--silent", "--fail", "--max-time", "30", "--noproxy", "*", url],
                null,
                CancellationToken.None
            )
        ).Output;

    /// <summary>
    /// Starts the operator with the files and variables of a pod. As in production, the operator then holds a Lease and connects directly
    /// to the members.
    /// </summary>
    public async Task<OperatorProcess> StartOperatorAsync(string folder, string settings, string? executable = null)
    {
        var access = await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(new FileInfo(kubeconfig));
        var account = Directory.CreateDirectory($"/proc/{process}/root{AccountFolder}").FullName;
        await File.WriteAllTextAsync(Path.Combine(account, "token"), access.AccessToken);
        await File.WriteAllTextAsync(Path.Combine(account, "ca.crt"), access.SslCaCerts.ExportCertificatePems());
        await File.WriteAllTextAsync(Path.Combine(account, "namespace"), "default");
        var server = new Uri(access.Host);

        // The operator would prefer the user's kubeconfig to the service account. The environment may also name a proxy.
        string[] inPod =
        [
            "env",
            "--ignore-environment",
            $"PATH={Environment.GetEnvironmentVariable("PATH")}",
            $"HOME={folder}",
            $"KUBERNETES_SERVICE_HOST={server.Host}",
            $"KUBERNETES_SERVICE_PORT={server.Port}",
        ];
        return await OperatorProcess.StartAsync(folder, settings, [.. Enter, .. inPod], executable);
    }

    public OperatorProcess StartPrometheusOperator(string executable) =>
        OperatorProcess.Start(
            ["env", "--ignore-environment", $"KUBECONFIG={kubeconfig}", executable, "--web.listen-address=127.0.0.1:8080"],
            Enter,
            8080
        );

    public async ValueTask DisposeAsync()
    {
        await program.KillAsync();
        await program.DisposeAsync();
    }

    private static async Task<BackgroundProgram> StartAsync(
        string[] command,
        string folder,
        Func<bool> isReady,
        Action<string>? heard = null
    )
    {
        var log = $"{Directory.CreateDirectory(folder).FullName}.log";
        var program = BackgroundProgram.Start(command, log, heard);
        while (!isReady())
        {
            if (!program.Running)
            {
                throw new InvalidOperationException($"Cannot start {string.Join(' ', command)}:\n{await File.ReadAllTextAsync(log)}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100));
        }

        return program;
    }
}
