namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>Tests the node's general pod handling, with shell scripts as containers.</summary>
[Tier(Tier.Long)]
public sealed class PodTests(SandboxFixture sandbox)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Node_is_registered_and_ready()
    {
        var node = await sandbox.Client.CoreV1.ReadNodeAsync("sandbox-1", cancellationToken: Cancelled);

        Assert.Contains(node.Status.Conditions, condition => condition is { Type: "Ready", Status: "True" });
        Assert.Contains(node.Status.Addresses, address => address is { Type: "InternalIP", Address: "10.128.0.1" });
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task TCP_readiness_probe_passes_only_when_the_container_listens()
    {
        var ns = await sandbox.NamespaceAsync("pod-tcp", Cancelled);
        var pod = Shell(
            "listener",
            "until [ -e /data/go ]; do sleep 0.1; done; exec perl -MIO::Socket::INET -e 'my $s = "
                + "IO::Socket::INET->new(LocalPort => 9000, Listen => 5) or die; while (my $c = $s->accept) { close $c }'"
        );
        pod.Spec.Containers[0].ReadinessProbe = new()
        {
            TcpSocket = new() { Port = 9000 },
            PeriodSeconds = 1,
        };
        Share(pod);
        await CreateAsync(pod, ns);
        var running = await UntilAsync(ns, "listener", p => p.Status?.ContainerStatuses?[0].State.Running is not null);
        Assert.False(StatefulSetPlan.IsReady(running));

        await File.WriteAllTextAsync(Path.Combine(EmptyDir(running), "go"), "", Cancelled);

        await UntilAsync(ns, "listener", StatefulSetPlan.IsReady);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Failed_liveness_probe_restarts_the_container()
    {
        var ns = await sandbox.NamespaceAsync("pod-liveness", Cancelled);
        var pod = Shell("stuck", "touch /data/alive; exec sleep 1000");
        pod.Spec.Containers[0].LivenessProbe = new()
        {
            Exec = new() { Command = ["test", "-e", "/data/alive"] },
            PeriodSeconds = 1,
            FailureThreshold = 2,
        };
        pod.Spec.TerminationGracePeriodSeconds = 1;
        Share(pod);
        await CreateAsync(pod, ns);
        var running = await UntilAsync(ns, "stuck", StatefulSetPlan.IsReady);
        Assert.Equal(0, running.Status.ContainerStatuses[0].RestartCount);

        // Without a readiness probe, the pod can become ready before its first command has run.
        var alive = Path.Combine(EmptyDir(running), "alive");
        await SandboxFixture.UntilAsync(() => Task.FromResult(File.Exists(alive)), exists => exists, Cancelled);
        File.Delete(alive);

        var after = await UntilAsync(ns, "stuck", p => p.Status.ContainerStatuses[0].RestartCount == 1);
        Assert.NotNull(after.Status.ContainerStatuses[0].LastState.Terminated);
    }

    /// <summary>The sandbox prepares the operator's image and its own image in the same way.</summary>
    [Fact]
    public async Task Container_of_a_program_image_finds_kustomize_on_its_path()
    {
        var ns = await sandbox.NamespaceAsync("pod-kustomize", Cancelled);
        var pod = Shell("builder", "kustomize version");
        pod.Spec.Containers[0].Image = "gitops-sandbox";
        pod.Spec.RestartPolicy = "Never";
        await CreateAsync(pod, ns);

        var finished = await UntilAsync(ns, "builder", p => p.Status?.ContainerStatuses?[0].State.Terminated is not null);

        Assert.Equal(0, finished.Status.ContainerStatuses[0].State.Terminated.ExitCode);
    }

    /// <summary>The operator's own pods mount tools under a system directory.</summary>
    [Fact]
    [Tier(Tier.Test)]
    public async Task Volume_can_be_mounted_under_a_system_directory()
    {
        var ns = await sandbox.NamespaceAsync("pod-below-usr", Cancelled);
        var pod = Shell("below", "date >/usr/local/lib/of-tests/here && ls /usr/bin/env /usr/local/lib/of-tests; exec sleep 1000");
        pod.Spec.Containers[0].SecurityContext = new() { ReadOnlyRootFilesystem = true };
        Share(pod);
        pod.Spec.Containers[0].VolumeMounts[0].MountPath = "/usr/local/lib/of-tests";
        await CreateAsync(pod, ns);

        await SandboxFixture.UntilAsync(
            () => Task.FromResult(sandbox.Log(ns, "below", "shell")),
            log => log.Contains("/usr/bin/env", StringComparison.Ordinal) && log.Contains("here", StringComparison.Ordinal),
            Cancelled
        );
    }

    [Fact]
    public async Task Deleted_pod_gets_SIGTERM_and_its_grace_period()
    {
        var ns = await sandbox.NamespaceAsync("pod-graceful", Cancelled);
        await CreateAsync(
            Shell("graceful", "trap 'sleep 1; echo finished; exit 0' TERM; echo started; while true; do sleep 0.1; done"),
            ns
        );
        await UntilAsync(ns, "graceful", StatefulSetPlan.IsReady);
        await SandboxFixture.UntilAsync(
            () => Task.FromResult(sandbox.Log(ns, "graceful", "shell")),
            log => log.Contains("started", StringComparison.Ordinal),
            Cancelled
        );

        await sandbox.Client.CoreV1.DeleteNamespacedPodAsync("graceful", ns, cancellationToken: Cancelled);

        var terminating = await sandbox.Client.CoreV1.ReadNamespacedPodAsync("graceful", ns, cancellationToken: Cancelled);
        Assert.NotNull(terminating.Metadata.DeletionTimestamp);
        await SandboxFixture.UntilAsync(
            () => sandbox.Client.CoreV1.ListNamespacedPodAsync(ns, cancellationToken: Cancelled),
            pods => pods.Items.Count == 0,
            Cancelled
        );
        Assert.Contains("finished", sandbox.Log(ns, "graceful", "shell"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_ConfigMap_is_reported_in_the_pod_status_until_it_is_created()
    {
        var ns = await sandbox.NamespaceAsync("pod-missing", Cancelled);
        var pod = Shell("waiting", "echo \"told: $WORD\"; exec sleep 1000");
        pod.Spec.Containers[0].EnvFrom = [new() { ConfigMapRef = new() { Name = "later" } }];
        await CreateAsync(pod, ns);
        var waiting = await UntilAsync(ns, "waiting", p =>
            p.Status?.ContainerStatuses?[0].State.Waiting?.Reason == "CreateContainerConfigError"
        );
        Assert.Equal("configmap \"later\" not found", waiting.Status.ContainerStatuses[0].State.Waiting.Message);

        await sandbox.Client.CoreV1.CreateNamespacedConfigMapAsync(
            new()
            {
                Metadata = new() { Name = "later" },
                Data = new Dictionary<string, string> { ["WORD"] = "hello" },
            },
            ns,
            cancellationToken: Cancelled
        );

        await UntilAsync(ns, "waiting", StatefulSetPlan.IsReady);
        await SandboxFixture.UntilAsync(
            () => Task.FromResult(sandbox.Log(ns, "waiting", "shell")),
            log => log.Contains("told: hello", StringComparison.Ordinal),
            Cancelled
        );
    }

    [Fact]
    public async Task Exec_returns_the_exit_code_of_the_command()
    {
        Assert.NotNull(sandbox.Client);
        Assert.Equal(7, await SandboxCommand.ExecAsync(sandbox.Folder, ["sh", "-c", "exit 7"], TextWriter.Null, Cancelled));
        Assert.Equal(
            0,
            await SandboxCommand.ExecAsync(
                sandbox.Folder,
                ["sh", "-c", "kubectl get namespace default -o name >&2"],
                TextWriter.Null,
                Cancelled
            )
        );
    }

    [Theory]
    [InlineData("cat; echo \"$WORD from $(hostname)\"; echo reason >&2; exit 3", "a line", "a line\nhello from shell-pod\n", "reason", 3)]
    [InlineData("cat > /dev/null; head -c 300000 /dev/zero | tr '\\0' x | wc -c", "", "300000\n", "", 0)]
    public async Task Kubectl_runs_a_command_in_a_container(string script, string input, string output, string error, int exitCode)
    {
        var ns = await sandbox.NamespaceAsync($"pod-exec-{exitCode}", Cancelled);
        var pod = Shell("shell-pod", "exec sleep 1000");
        pod.Spec.Containers[0].Env = [new() { Name = "WORD", Value = "hello" }];
        await CreateAsync(pod, ns);
        await UntilAsync(ns, "shell-pod", StatefulSetPlan.IsReady);

        var (code, stdout, complaint) = await KubectlAsync(
            input + (input.Length > 0 ? "\n" : ""),
            "-n",
            ns,
            "exec",
            "-i",
            "shell-pod",
            "--",
            "/bin/sh",
            "-c",
            script
        );

        Assert.Equal(output, stdout);
        Assert.Contains(error, complaint, StringComparison.Ordinal);
        Assert.Equal(exitCode, code);
    }

    [Fact]
    public async Task Exec_command_terminates_when_kubectl_is_killed()
    {
        var ns = await sandbox.NamespaceAsync("pod-exec-end", Cancelled);
        var pod = Shell("shell-pod", "exec sleep 1000");
        Share(pod);
        await CreateAsync(pod, ns);
        var running = await UntilAsync(ns, "shell-pod", StatefulSetPlan.IsReady);
        var alive = Path.Combine(EmptyDir(running), "alive");
        using (
            var kubectl = StartKubectl(
                "-n",
                ns,
                "exec",
                "shell-pod",
                "--",
                "/bin/sh",
                "-c",
                "while true; do touch /data/alive; sleep 0.05; done"
            )
        )
        {
            await SandboxFixture.UntilAsync(() => Task.FromResult(File.Exists(alive)), exists => exists, Cancelled);
            kubectl.Kill();
        }

        await SandboxFixture.UntilAsync(
            async () =>
            {
                File.Delete(alive);
                await Task.Delay(500, Cancelled);
                return File.Exists(alive);
            },
            exists => !exists,
            Cancelled
        );
    }

    [Theory]
    [InlineData("nobody", "pods \"nobody\" not found")]
    [InlineData("shell-pod", "container other is not valid for pod shell-pod", "-c", "other")]
    public async Task Invalid_exec_request_is_rejected_with_the_reason(string pod, string reason, params string[] options)
    {
        var ns = await sandbox.NamespaceAsync($"pod-exec-refused-{pod}", Cancelled);
        await CreateAsync(Shell("shell-pod", "exec sleep 1000"), ns);
        await UntilAsync(ns, "shell-pod", StatefulSetPlan.IsReady);

        var (code, _, complaint) = await KubectlAsync("", ["-n", ns, "exec", .. options, pod, "--", "true"]);

        Assert.NotEqual(0, code);
        Assert.Contains(reason, complaint, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Second_sandbox_in_the_same_folder_is_rejected()
    {
        Assert.NotNull(sandbox.Client);
        using var output = new StringWriter();

        var exitCode = await SandboxCommand.RunAsync(
            new SandboxOptions { Directory = sandbox.Folder, Binaries = SandboxFixture.Binaries },
            output,
            Cancelled
        );

        Assert.Equal(1, exitCode);
        Assert.Contains("a sandbox runs in", output.ToString(), StringComparison.Ordinal);
    }

    private async Task<(int ExitCode, string Output, string Error)> KubectlAsync(string input, params string[] arguments)
    {
        using var kubectl = StartKubectl(arguments);
        await kubectl.StandardInput.WriteAsync(input);
        kubectl.StandardInput.Close();
        var output = kubectl.StandardOutput.ReadToEndAsync(Cancelled);
        var error = kubectl.StandardError.ReadToEndAsync(Cancelled);
        await kubectl.WaitForExitAsync(Cancelled);
        return (kubectl.ExitCode, await output, await error);
    }

    private Process StartKubectl(params string[] arguments)
    {
        Assert.NotNull(sandbox.Client);
        return Process.Start(
            new ProcessStartInfo(
                Path.Combine(SandboxFixture.Binaries, "tools", "kubectl"),
                ["--kubeconfig", Path.Combine(sandbox.Folder, "kubeconfig"), .. arguments]
            )
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
    }

    private static V1Pod Shell(string name, string script) =>
        new()
        {
            Metadata = new() { Name = name },
            Spec = new()
            {
                Containers =
                [
                    new()
                    {
                        Name = "shell",
                        Image = "docker.io/library/debian:bookworm",
                        Command = ["/bin/sh", "-c", script],
                    },
                ],
            },
        };

    private static void Share(V1Pod pod)
    {
        pod.Spec.Volumes = [new() { Name = "data", EmptyDir = new() }];
        pod.Spec.Containers[0].VolumeMounts = [new() { Name = "data", MountPath = "/data" }];
    }

    private string EmptyDir(V1Pod pod) => Path.Combine(sandbox.Folder, "pods", pod.Metadata.Uid, "volumes", "data");

    private Task<V1Pod> CreateAsync(V1Pod pod, string ns) =>
        sandbox.Client.CoreV1.CreateNamespacedPodAsync(pod, ns, cancellationToken: Cancelled);

    private Task<V1Pod> UntilAsync(string ns, string name, Func<V1Pod, bool> desired) =>
        SandboxFixture.UntilAsync(
            () => sandbox.Client.CoreV1.ReadNamespacedPodAsync(name, ns, cancellationToken: Cancelled),
            desired,
            Cancelled
        );
}
