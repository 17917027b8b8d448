using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>Scenarios for the Valkey <c>carts</c> under write load. Each one ends with three ready members.</summary>
internal sealed class ValkeyScenarios(ClusterRun run)
{
    private const string Namespace = ClusterRun.DatabaseNamespace;
    private const string Members = "app.kubernetes.io/name=valkey";

    private readonly HashSet<AcknowledgedWrite> _lostWithNodes = [];
    private string _tag = "9.1.0";
    private string _features = "";
    private int _restarts;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task CreateAsync()
    {
        await CommitAsync();
        Assert.Equal(run.Workers, (await ListMembersAsync(".spec.nodeName")).Order(StringComparer.Ordinal));
        await ApplyAsync(
            $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: writer, namespace: {{Namespace}} }
            spec:
              nodeName: {{run.Workers[0]}}
              restartPolicy: Never
              terminationGracePeriodSeconds: 1
              containers:
                - name: writer
                  image: "{{SandboxImage}}"
                  args: [valkey-write, --host=valkey-carts, --password=$(PASSWORD)]
                  env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: valkey-carts-auth, key: password} } }]
                  securityContext: {{ClusterManifests.RestrictedContainer.ReplaceLineEndings("")}}
            """
        );
        await KubectlAsync("-n", Namespace, "wait", "--for=condition=Ready", "pod/writer", WaitLimit);
    }

    public async Task UpgradeAsync()
    {
        var primary = await FindPrimaryAsync();
        _tag = "9.1.0-trixie";
        await AssertSurvivesAsync(CommitAsync);
        Assert.NotEqual(primary, await FindPrimaryAsync());
        Assert.Equal(Enumerable.Repeat($"docker.io/valkey/valkey:{_tag}", 3), await ListMembersAsync(".spec.containers[0].image"));
    }

    /// <summary>A kubelet updates a mounted Secret by replacing a symbolic link, which the sandbox does not imitate.</summary>
    public async Task EnableAndRenewTlsAsync()
    {
        _features = "tls: {client: {mode: Allowed}}";
        await AssertSurvivesAsync(CommitAsync);
        Assert.Equal(2, (await SendAsync("INFO replication")).AsSpan().Count("port=6380,state=online"));

        var (pods, serial) = (await ListMembersAsync(".metadata.uid"), await ReadSerialAsync());
        _features = "tls: {client: {mode: Allowed}, duration: 30d}";
        await AssertSurvivesAsync(async () =>
        {
            await CommitAsync();
            await run.Watchdog.PollAsync("the new certificate", _ => ReadSerialAsync(), served => served != serial, Token);
        });
        Assert.Equal(pods, await ListMembersAsync(".metadata.uid"));

        static async Task<string> ReadSerialAsync() =>
            (await SendAsync("--tls --cacert /tls/ca.crt -p 6380 INFO tls"))
                .Split('\n')
                .Single(line => line.Contains("server_cert_serial", StringComparison.Ordinal));
    }

    public async Task AddMetricsAndBackupsAsync()
    {
        _features += "\n  metrics: {}\n  backup: {schedule: '0 3 * * *'}";
        await AssertSurvivesAsync(CommitAsync);

        await KubectlAsync("-n", Namespace, "wait", "--for=condition=BackedUp", "valkey/carts", WaitLimit);
        Assert.Equal(Enumerable.Repeat("exporter", 3), await ListMembersAsync(".spec.containers[1].name"));
    }

    public async Task ExposeServiceAsync()
    {
        const string Patch = """{"spec": {"type": "LoadBalancer", "loadBalancerSourceRanges": ["192.0.2.0/24"]}}""";
        await KubectlAsync("-n", Namespace, "patch", "service", "valkey-carts", "-p", Patch);
        await KubectlAsync("-n", Namespace, "wait", "--for=jsonpath={.spec.type}=ClusterIP", "service/valkey-carts", WaitLimit);
    }

    /// <summary>The pod must become unready during the pause, although the container runtime waits for every process of a probe.</summary>
    public Task PauseReplicaAsync() =>
        AssertSurvivesAsync(async () =>
        {
            const string Pause = "REDISCLI_AUTH=$MEMBER_INTERNAL_PASSWORD valkey-cli --user operator CLIENT PAUSE 30000 ALL";
            var replica = (await ListMembersAsync(".metadata.name")).Except([await FindPrimaryAsync()]).First();
            await KubectlAsync("-n", Namespace, "exec", replica, "--", "sh", "-c", Pause);
            await KubectlAsync("-n", Namespace, "wait", "--for=condition=Ready=false", $"pod/{replica}", "--timeout=28s");
        });

    /// <summary>The volumes are local, so the evicted primary cannot return before its node does.</summary>
    public async Task DrainPrimaryNodeAsync()
    {
        var node = await MovePrimaryOffFirstNodeAsync();
        await AssertSurvivesAsync(async () =>
        {
            await KubectlAsync("drain", node, "--ignore-daemonsets", "--delete-emptydir-data", WaitLimit);
            await WaitForWritesAsync();
            await AssertEvictionIsRefusedAsync(run.Workers[0], Members);
            await KubectlAsync("uncordon", node);
        });
    }

    public async Task StopPrimaryNodeAsync()
    {
        var node = await MovePrimaryOffFirstNodeAsync();
        await AssertSurvivesAsync(async () =>
        {
            var replicated = await ReadWritesAsync();
            await WaitForWritesAsync();
            await StopNodeAsync(node);
            _lostWithNodes.UnionWith((await FindLostWritesAsync()).Except(replicated));
            await StartNodeAsync(node);
        });
    }

    public async Task RestartWithoutOperatorAsync()
    {
        await OperatorChart.UninstallAsync();
        var pods = await ListMembersAsync(".metadata.uid");
        await AssertSurvivesAsync(() => KubectlAsync("-n", Namespace, "delete", "pods", "-l", Members));
        Assert.Empty(pods.Intersect(await ListMembersAsync(".metadata.uid")));
    }

    private async Task AssertSurvivesAsync(Func<Task> disruptAsync)
    {
        var start = (await WaitForWritesAsync()).Count - 1;
        await disruptAsync();
        await WaitForWritesAsync();
        await run.Watchdog.PollAsync(
            "two replicas",
            _ => SendAsync("INFO replication"),
            info => info.AsSpan().Count("state=online") == 2,
            Token
        );
        await KubectlAsync("-n", Namespace, "wait", "--for=condition=Ready", "pods", "-l", Members, WaitLimit);

        var lost = await FindLostWritesAsync();
        var writes = (await ReadWritesAsync())[start..];
        var pause = AcknowledgedWrite.MeasureLongestPause(writes).TotalSeconds;
        ClusterRun.Log($"acknowledged writes: {writes.Count}, lost: {lost.Intersect(writes).Count()}, longest pause: {pause:0.0} s");
        Assert.Empty(lost.Except(_lostWithNodes));
    }

    /// <returns>The primary's node.</returns>
    private async Task<string> MovePrimaryOffFirstNodeAsync()
    {
        if (await FindNodeAsync() == run.Workers[0])
        {
            _restarts++;
            await AssertSurvivesAsync(CommitAsync);
        }

        return await FindNodeAsync();

        static async Task<string> FindNodeAsync() =>
            await KubectlAsync("-n", Namespace, "get", "pod", await FindPrimaryAsync(), "-o", "jsonpath={.spec.nodeName}");
    }

    private async Task CommitAsync()
    {
        var commit = await run.CommitAsync(
            "carts.yaml",
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: Valkey
            metadata: {name: carts, namespace: {{Namespace}} }
            spec:
              size: 3
              version: 9.1.0
              image: {tag: {{_tag}} }
              storage: {size: 1Gi}
              resources: {limits: {memory: 256Mi} }
              podAnnotations: {restarts: "{{_restarts}}"}
              {{_features}}
            """
        );
        await run.UntilAsync($"{Namespace}/valkey-carts", "convergence", status =>
            status.Phase == "Converged" && status.Revision == commit
        );
    }

    private async Task<List<AcknowledgedWrite>> FindLostWritesAsync() =>
        [.. (await WaitForWritesAsync()).ExceptBy((await SendAsync("SMEMBERS writes")).Split('\n'), write => write.Value)];

    /// <returns>All acknowledged writes.</returns>
    private async Task<List<AcknowledgedWrite>> WaitForWritesAsync()
    {
        var expected = (await ReadWritesAsync()).Count + 50;
        return await run.Watchdog.PollAsync("new writes", _ => ReadWritesAsync(), writes => writes.Count >= expected, Token);
    }

    private static async Task<List<AcknowledgedWrite>> ReadWritesAsync() =>
        [
            .. (await KubectlAsync("-n", Namespace, "logs", "writer"))
                .Split('\n')
                .Select(AcknowledgedWrite.Parse)
                .OfType<AcknowledgedWrite>(),
        ];

    private static async Task<string> SendAsync(string command) =>
        await KubectlAsync(
            "-n",
            Namespace,
            "exec",
            await FindPrimaryAsync(),
            "--",
            "sh",
            "-c",
            $"REDISCLI_AUTH=$MEMBER_PASSWORD valkey-cli {command}"
        );

    private static Task<string> FindPrimaryAsync() =>
        KubectlAsync("-n", Namespace, "get", "service", "valkey-carts", "-o", @"jsonpath={.spec.selector.gitops-operator\.dev/member}-0");

    private static Task<string[]> ListMembersAsync(string field) =>
        ListAsync("-n", Namespace, "get", "pods", "-l", Members, "-o", $"jsonpath={{.items[*]{field}}}");
}
