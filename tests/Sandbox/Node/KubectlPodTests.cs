using GitOpsOperator.Sandbox.Tests.Api;

namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>Tests logs, port forwarding and deletion of running pods with a real kubectl.</summary>
[Tier(Tier.Long)]
public sealed class KubectlPodTests(SandboxFixture sandbox)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Logs_return_the_requested_container_run_and_honor_limits()
    {
        await using var kubectl = await KubectlAsync("kubectl-logs");
        const string Script = "if [ -e /data/second ]; then echo second; exec sleep 1000; fi; touch /data/second; seq 1 5; exit 3";
        await CreateAsync(kubectl, Pod("talks", Script));
        await UntilAsync(kubectl, "talks", pod => pod.Status?.ContainerStatuses?[0] is { RestartCount: 1, Ready: true });

        await SandboxFixture.UntilAsync(() => kubectl.RunAsync(null, "logs", "talks"), output => output == "second", Cancelled);
        Assert.Equal("1\n2\n3\n4\n5", await kubectl.RunAsync(null, "logs", "talks", "--previous"));
        Assert.Equal("4\n5", await kubectl.RunAsync(null, "logs", "talks", "--previous", "--tail=2"));
        Assert.Equal("", await kubectl.RunAsync(null, "logs", "talks", "--previous", "--tail=0"));
        Assert.Equal("1\n2", await kubectl.RunAsync(null, "logs", "talks", "--previous", "--limit-bytes=3"));
        await RefusedAsync(kubectl, "container other is not valid for pod talks", "logs", "talks", "-c", "other");
        await RefusedAsync(kubectl, "timestamps", "logs", "talks", "--timestamps");
    }

    [Fact]
    public async Task Logs_follow_until_the_container_exits()
    {
        await using var kubectl = await KubectlAsync("kubectl-follow");
        var pod = Pod("talks", "echo first; until [ -e /data/go ]; do sleep 0.1; done; echo last; exit 0");
        pod.Spec.RestartPolicy = "Never";
        await CreateAsync(kubectl, pod);
        var running = await UntilAsync(kubectl, "talks", StatefulSetPlan.IsReady);
        using var follow = kubectl.Start("logs", "-f", "talks");
        Assert.Equal("first", await follow.StandardOutput.ReadLineAsync(Cancelled));
        await RefusedAsync(kubectl, "previous terminated container \"main\" in pod \"talks\" not found", "logs", "talks", "--previous");

        var go = Path.Combine(sandbox.Folder, "pods", running.Metadata.Uid, "volumes", "data", "go");
        await File.WriteAllTextAsync(go, "", Cancelled);

        Assert.Equal("last", await follow.StandardOutput.ReadLineAsync(Cancelled));
        Assert.Null(await follow.StandardOutput.ReadLineAsync(Cancelled));
        await follow.WaitForExitAsync(Cancelled);
        Assert.Equal(0, follow.ExitCode);
    }

    /// <summary>Uses the streams of the official Kubernetes client library, which expects the kubelet's protocol.</summary>
    [Fact]
    public async Task Port_forward_works_over_WebSocket_and_kubectl_gets_an_alternative()
    {
        await using var kubectl = await KubectlAsync("kubectl-channels");
        await StartEtcdAsync(kubectl);
        using var socket = await sandbox.Client.WebSocketNamespacedPodPortForwardAsync(
            "etcd",
            kubectl.Namespace,
            [1, 2379],
            WebSocketProtocol.V4BinaryWebsocketProtocol,
            cancellationToken: Cancelled
        );
        using var channels = new StreamDemuxer(socket, StreamType.PortForward);
        await using var refusal = channels.GetStream(1, null);
        await using var etcd = channels.GetStream((byte?)2, 2);
        channels.Start();

        await etcd.WriteAsync("GET /metrics HTTP/1.0\r\n\r\n"u8.ToArray(), Cancelled);
        using var response = new StreamReader(etcd);
        Assert.Equal("HTTP/1.0 200 OK", await response.ReadLineAsync(Cancelled));
        const string Refused = "error forwarding port 1 to pod etcd";
        using var words = new StreamReader(refusal);
        var begin = new char[Refused.Length];
        await words.ReadBlockAsync(begin, Cancelled);
        Assert.Equal(Refused, new(begin));
        await RefusedAsync(kubectl, "gitops-sandbox exec", "port-forward", "etcd", ":2379");
    }

    [Fact]
    public async Task Delete_does_not_wait_for_the_replacement_pod()
    {
        await using var kubectl = await KubectlAsync("kubectl-delete");
        await sandbox.Client.AppsV1.CreateNamespacedStatefulSetAsync(Set("web"), kubectl.Namespace, cancellationToken: Cancelled);
        for (var i = 0; i < 4; i++)
        {
            var before = await UntilAsync(kubectl, "web-0", StatefulSetPlan.IsReady);
            var requestedAt = Stopwatch.GetTimestamp();
            using var delete = kubectl.Start("delete", "pod", "web-0");
            await delete.WaitForExitAsync(Cancelled).WaitAsync(Cancelled);
            Assert.Equal(0, delete.ExitCode);

            // kubectl queries the pod twice. The pod must still exist for the second query, even if its process exits immediately.
            Assert.True(Stopwatch.GetElapsedTime(requestedAt) >= TimeSpan.FromSeconds(1));
            var after = await UntilAsync(kubectl, "web-0", pod => pod.Metadata.Uid != before.Metadata.Uid);
            Assert.Null(after.Metadata.DeletionTimestamp);
        }
    }

    [Fact]
    public async Task Disruption_budgets_and_volumes_report_accurate_values()
    {
        await using var kubectl = await KubectlAsync("kubectl-numbers");
        await sandbox.Client.AppsV1.CreateNamespacedStatefulSetAsync(
            Set("web", replicas: 2),
            kubectl.Namespace,
            cancellationToken: Cancelled
        );
        const string Budget = """
            apiVersion: policy/v1
            kind: PodDisruptionBudget
            metadata: {name: web}
            spec: {selector: {matchLabels: {app: web}}, maxUnavailable: 1}
            """;
        await kubectl.RunAsync(Budget, "apply", "-f", "-");
        await UntilAllowedAsync("1");
        var budget = await sandbox.Client.PolicyV1.ReadNamespacedPodDisruptionBudgetAsync(
            "web",
            kubectl.Namespace,
            cancellationToken: Cancelled
        );
        Assert.Equal((2, 2, 1), (budget.Status.ExpectedPods, budget.Status.CurrentHealthy, budget.Status.DesiredHealthy));
        Assert.Equal(("DisruptionAllowed", "True"), (budget.Status.Conditions[0].Type, budget.Status.Conditions[0].Status));

        await kubectl.RunAsync(null, "patch", "pdb", "web", "-p", """{"spec":{"maxUnavailable":0}}""");
        await UntilAllowedAsync("0");

        Assert.Equal("Bound 1Gi", await GetAsync("pvc/data-web-0", "{.status.phase} {.status.capacity.storage}"));
        var volume = await GetAsync("pvc/data-web-0", "{.spec.volumeName}");
        Assert.Equal(
            "Bound 1Gi Delete data-web-0",
            await GetAsync(
                $"pv/{volume}",
                "{.status.phase} {.spec.capacity.storage} {.spec.persistentVolumeReclaimPolicy} {.spec.claimRef.name}"
            )
        );
        await kubectl.RunAsync(null, "delete", "statefulset", "web");
        await kubectl.RunAsync(null, "delete", "persistentvolumeclaim", "--all");
        await kubectl.RunAsync(
            null,
            "wait",
            "--for=delete",
            $"persistentvolume/{volume}",
            $"--timeout={TestWaitLimit.Left.TotalSeconds:0}s"
        );

        Task<string> GetAsync(string resource, string fields) => kubectl.RunAsync(null, "get", resource, "-o", $"jsonpath={fields}");

        Task UntilAllowedAsync(string count) =>
            SandboxFixture.UntilAsync(() => GetAsync("pdb/web", "{.status.disruptionsAllowed}"), allowed => allowed == count, Cancelled);
    }

    [Fact]
    public async Task Events_sort_by_last_timestamp()
    {
        await using var kubectl = await KubectlAsync("kubectl-events");
        foreach (var (name, second) in new[] { ("second", 20), ("third", 30), ("first", 10) })
        {
            var seen = new DateTime(2026, 1, 1, 0, 0, second, DateTimeKind.Utc);
            await sandbox.Client.CoreV1.CreateNamespacedEventAsync(
                new Corev1Event
                {
                    Metadata = new() { Name = name },
                    InvolvedObject = new()
                    {
                        Kind = "Pod",
                        Name = "p",
                        NamespaceProperty = kubectl.Namespace,
                    },
                    Reason = name,
                    Message = "m",
                    LastTimestamp = seen,
                },
                kubectl.Namespace,
                cancellationToken: Cancelled
            );
        }

        var lines = (await kubectl.RunAsync(null, "get", "events", "--sort-by=.lastTimestamp", "--no-headers")).Split('\n');
        Assert.Equal(["first", "second", "third"], lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]));
    }

    private async Task<KubectlRunner> KubectlAsync(string name)
    {
        var ns = await sandbox.NamespaceAsync(name, Cancelled);
        var program = KubectlRunner.Find();
        Assert.SkipWhen(program is null, "no kubectl: run scripts/binaries.sh");
        var config = await File.ReadAllTextAsync(Path.Combine(sandbox.Folder, "kubeconfig"), Cancelled);
        return await KubectlRunner.CreateAsync(program!, config, ns, Cancelled);
    }

    private static async Task RefusedAsync(KubectlRunner kubectl, string expectedError, params string[] arguments)
    {
        var (exit, output) = await kubectl.TryAsync(null, arguments);
        Assert.Equal(1, exit);
        Assert.Contains(expectedError, output, StringComparison.Ordinal);
    }

    /// <summary>Starts an etcd member that listens only on its pod's loopback interface.</summary>
    private async Task StartEtcdAsync(KubectlRunner kubectl)
    {
        var etcd = Pod("etcd", "");
        const string Url = "http://127.0.0.1:2379";
        etcd.Spec.Containers[0].Image = $"registry.example/etcd:v{TestKit.Binaries.FindLatest("etcd")}";
        etcd.Spec.Containers[0].Command =
        [
            "etcd",
            "--data-dir=/data/etcd",
            $"--listen-client-urls={Url}",
            $"--advertise-client-urls={Url}",
        ];
        etcd.Spec.Containers[0].ReadinessProbe = new()
        {
            Exec = new() { Command = ["etcdctl", "endpoint", "health"] },
            PeriodSeconds = 1,
        };
        await CreateAsync(kubectl, etcd);
        await UntilAsync(kubectl, "etcd", StatefulSetPlan.IsReady);
    }

    private Task<V1Pod> CreateAsync(KubectlRunner kubectl, V1Pod pod) =>
        sandbox.Client.CoreV1.CreateNamespacedPodAsync(pod, kubectl.Namespace, cancellationToken: Cancelled);

    private Task<V1Pod> UntilAsync(KubectlRunner kubectl, string name, Func<V1Pod, bool> desired) =>
        SandboxFixture.UntilAsync(
            async () =>
            {
                var found = await sandbox.Client.CoreV1.ListNamespacedPodAsync(
                    kubectl.Namespace,
                    fieldSelector: $"metadata.name={name}",
                    cancellationToken: Cancelled
                );
                return found.Items.SingleOrDefault() ?? new V1Pod { Metadata = new(), Status = new() };
            },
            desired,
            Cancelled
        );

    private static V1Pod Pod(string name, string script) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = new() { Name = name },
            Spec = Spec(script),
        };

    private static V1PodSpec Spec(string script) =>
        new()
        {
            TerminationGracePeriodSeconds = 1,
            Containers =
            [
                new()
                {
                    Name = "main",
                    Image = "debian",
                    Command = ["sh", "-c", script],
                    VolumeMounts = [new() { Name = "data", MountPath = "/data" }],
                },
            ],
            Volumes = [new() { Name = "data", EmptyDir = new() }],
        };

    private static V1StatefulSet Set(string name, int replicas = 1)
    {
        var spec = Spec("trap 'exit 0' TERM; while :; do sleep 0.02; done");
        spec.Volumes = null;
        var labels = new Dictionary<string, string> { ["app"] = name };
        return new()
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = new() { Name = name },
            Spec = new()
            {
                Replicas = replicas,
                ServiceName = name,
                PodManagementPolicy = "Parallel",
                Selector = new() { MatchLabels = labels },
                Template = new()
                {
                    Metadata = new() { Labels = labels },
                    Spec = spec,
                },
                VolumeClaimTemplates = [Samples.Claim("data")],
            },
        };
    }
}
