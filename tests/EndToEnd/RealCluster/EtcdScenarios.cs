using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>Scenarios for the etcd cluster <c>orders</c>. Each one ends with a converged cluster that has lost no write.</summary>
/// <param name="requiresSeparateNodes">Whether the manifests use required pod anti-affinity.</param>
internal sealed class EtcdScenarios(ClusterRun run, bool requiresSeparateNodes)
{
    private const string Namespace = ClusterRun.DatabaseNamespace;
    private const string Orders = $"{Namespace}/orders";
    private const string Members = "gitops-operator.dev/cluster=orders,app.kubernetes.io/name=etcd";

    private string _version = Binaries.Etcd(Binaries.Newer);
    private int _size = 3;
    private string _commit = "";
    private string? _storageClass;

    /// <param name="fields">A JSONPath template for one member pod.</param>
    public static Task<string[]> ListMembersAsync(string fields) =>
        ListAsync("-n", Namespace, "get", "pods", "-l", Members, "-o", $"jsonpath={{range .items[*]}}{fields} {{end}}");

    public async Task CommitAsync() => _commit = await run.CommitAsync("orders.yaml", await ManifestAsync("orders", _size, ""));

    public async Task UntilCreatedAsync()
    {
        await UntilConvergedAsync();
        await AssertOneMemberPerNodeAsync();
        await WriterPod.StartAsync(run.Workers[0]);
    }

    /// <summary>Requires that the third member waits for its node, and that the status explains the wait.</summary>
    public Task UntilWaitingForNodeAsync() =>
        run.UntilFileAsync($"status/{Orders}.yaml", "a member that cannot be scheduled", yaml =>
            yaml.Contains("anti-affinity", StringComparison.Ordinal)
        );

    /// <summary>Requires that an action neither replaces nor restarts a member's pod.</summary>
    public async Task AssertNoRestartAsync(Func<Task> action)
    {
        const string Identity = "{.metadata.uid}/{.status.containerStatuses[*].containerID}";
        var before = await ListMembersAsync(Identity);
        await action();

        // The status of a new commit proves that the operator has reconciled the cluster after the action.
        _commit = await run.CommitAsync("orders.yaml", await ManifestAsync("orders", _size, $"# Follows commit {_commit}."));
        await AssertHealthyAsync();
        Assert.Equal(before, await ListMembersAsync(Identity));
    }

    public async Task ScaleAsync(int size)
    {
        _size = size;
        await CommitAsync();
        await AssertHealthyAsync();
        Assert.Equal(size, (await ListMemberIdsAsync()).Length);
    }

    public async Task UpgradeAsync()
    {
        var ids = await ListMemberIdsAsync();
        _version = Binaries.Etcd(Binaries.Newest);
        await CommitAsync();
        await AssertHealthyAsync();

        foreach (var pod in await ListMembersAsync("{.metadata.name}"))
        {
            Assert.Contains(
                $"\"version\":\"{_version}\"",
                await EtcdctlAsync(pod, "endpoint", "status", "-w", "json"),
                StringComparison.Ordinal
            );
        }

        Assert.Equal(ids, await ListMemberIdsAsync());
    }

    /// <summary>Restores into a second cluster, because an in-place restore discards the writes that followed the backup.</summary>
    public async Task BackUpAndRestoreAsync()
    {
        var pod = (await ListMembersAsync("{.metadata.name}"))[0];
        await EtcdctlAsync(pod, "put", "marker", "before the snapshot");
        var output = await CliAsync("snapshot", $"etcd/{Orders}", "--timeout", "300");
        await EtcdctlAsync(pod, "put", "marker", "after the snapshot");

        var restore = $"  restore: {{file: {output.Split(' ')[1]}, claim: orders-snapshots}}";
        await run.CommitAsync("copy.yaml", await ManifestAsync("copy", 1, restore));
        await run.UntilAsync($"{Namespace}/copy", "a restored cluster", status => status is { Phase: "Converged", HealthyVoters: 1 });

        Assert.Equal("before the snapshot", (await EtcdctlAsync("copy-0-0", "get", "marker", "--print-value-only")).Trim());
        await WriterPod.AssertWritingAsync();
    }

    /// <summary>The volumes are local, so the evicted member must wait for its node. It must not be replaced.</summary>
    public async Task DrainAsync()
    {
        var node = run.Workers[2];
        await AssertSurvivesAsync(
            async () =>
            {
                await KubectlAsync("drain", node, "--ignore-daemonsets", "--delete-emptydir-data", WaitLimit);
                await AssertEvictionIsRefusedAsync(run.Workers[1], Members);
            },
            () => KubectlAsync("uncordon", node)
        );
    }

    /// <summary>Spares one operator replica, because Kubernetes replaces the pods of a failed node only after five minutes.</summary>
    public async Task FailNodeAsync()
    {
        var operators = await OperatorChart.ListPodsAsync("{.items[*].spec.nodeName}");
        var node = run.Workers.Skip(1).First(worker => operators.Any(other => other != worker));
        await AssertSurvivesAsync(() => StopNodeAsync(node), () => StartNodeAsync(node));
    }

    public async Task ChangeStorageClassAsync()
    {
        var ids = await ListMemberIdsAsync();
        var storageClass = JsonNode.Parse(await KubectlAsync("get", "storageclasses", "-o", "json"))!["items"]![0]!;
        _storageClass = "gitops-operator-test";
        storageClass["metadata"] = new JsonObject { ["name"] = _storageClass };
        var file = Path.Combine(run.Folder, "storage-class.json");
        await File.WriteAllTextAsync(file, storageClass.ToJsonString(), TestContext.Current.CancellationToken);
        await KubectlAsync("apply", "-f", file);

        await CommitAsync();

        await AssertHealthyAsync();
        Assert.Empty((await ListMemberIdsAsync()).Intersect(ids));
        await AssertOneMemberPerNodeAsync();
        await CliAsync("diff");
    }

    public async Task DeleteVolumesAsync()
    {
        const string Claims = "{.spec.volumes[*].persistentVolumeClaim.claimName}";
        var deleted = await ListMembersAsync(Claims);
        await KubectlAsync(["-n", Namespace, "delete", "pvc", .. deleted, "--wait=false"]);

        await run.UntilAsync(Orders, "the condition DataAtRisk", IsDataAtRisk);
        await run.UntilAsync(Orders, "the end of the rescue", status => !IsDataAtRisk(status));
        await AssertHealthyAsync();

        Assert.Empty((await ListMembersAsync(Claims)).Intersect(deleted));
        await AssertOneMemberPerNodeAsync();
        await KubectlAsync(["-n", Namespace, "wait", "--for=delete", "pvc", .. deleted, WaitLimit]);
    }

    /// <summary>Requires that the operator reports the webhook's change, and does not revert it.</summary>
    public async Task AssertWebhookIsToleratedAsync()
    {
        Task<string[]> ListVersionsAsync() =>
            ListAsync("-n", Namespace, "get", "statefulsets", "-l", Members, "-o", "jsonpath={.items[*].metadata.resourceVersion}");

        Assert.All(await ListMembersAsync("{.spec.containers[0].name}"), name => Assert.Equal(InjectingWebhook.Sidecar, name));
        Assert.Equal(
            Enumerable.Repeat(InjectingWebhook.RaisedMemory, _size),
            await ListMembersAsync("{.spec.containers[1].resources.requests.memory}")
        );
        await run.UntilFileAsync($"drift/{Orders}.yaml", "the webhook's change", yaml =>
            yaml.Contains("admission", StringComparison.Ordinal)
        );

        var before = await ListVersionsAsync();
        await AssertNoRestartAsync(() => CliAsync("diff"));
        Assert.Equal(before, await ListVersionsAsync());
    }

    /// <summary>Requires that the members survive the removal of the operator, and that Kubernetes alone can restart a member.</summary>
    public static async Task RemoveOperatorAsync()
    {
        var ids = await ListMemberIdsAsync();
        var pods = await ListMembersAsync("{.metadata.uid}");
        await OperatorChart.UninstallAsync();
        Assert.Equal(pods, await ListMembersAsync("{.metadata.uid}"));

        var pod = (await ListMembersAsync("{.metadata.name}"))[0];
        await KubectlAsync("-n", Namespace, "delete", "pod", pod);
        await KubectlAsync("-n", Namespace, "wait", "--for=create", $"pod/{pod}", WaitLimit);
        await KubectlAsync("-n", Namespace, "wait", "--for=condition=Ready", $"pod/{pod}", WaitLimit);

        Assert.Equal(ids, await ListMemberIdsAsync());
        await WriterPod.AssertWritingAsync();
    }

    private static bool IsDataAtRisk(StatusFile status) =>
        status.Conditions.Any(condition => condition is { Type: "DataAtRisk", Status: "True" });

    private static Task<string> EtcdctlAsync(string pod, params IEnumerable<string> arguments) =>
        KubectlAsync(["-n", Namespace, "exec", pod, "-c", "etcd", "--", "etcdctl", .. arguments]);

    private static async Task<string[]> ListMemberIdsAsync()
    {
        var list = await EtcdctlAsync((await ListMembersAsync("{.metadata.name}"))[0], "member", "list");
        return
        [
            .. list.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(',')[0]).Order(StringComparer.Ordinal),
        ];
    }

    private async Task AssertSurvivesAsync(Func<Task> disrupt, Func<Task> recover)
    {
        var ids = await ListMemberIdsAsync();
        await disrupt();
        await run.UntilAsync(Orders, "one unavailable member", status => status is { HealthyVoters: 2, Phase: not "Converged" });
        await WriterPod.AssertWritingAsync();

        await recover();
        await AssertHealthyAsync();
        Assert.Equal(ids, await ListMemberIdsAsync());
    }

    private async Task AssertOneMemberPerNodeAsync() =>
        Assert.Equal(run.Workers, (await ListMembersAsync("{.spec.nodeName}")).Order(StringComparer.Ordinal));

    private async Task<string> ManifestAsync(string name, int size, string further)
    {
        var affinity = requiresSeparateNodes ? ClusterManifests.RequiredAntiAffinity(name) : "";
        var manifest = await ClusterManifests.EtcdAsync(name, size, _version, $"{affinity}\n{further}");
        return _storageClass is null
            ? manifest
            : manifest.Replace("\n  storage:\n", $"\n  storage:\n    storageClassName: {_storageClass}\n", StringComparison.Ordinal);
    }

    private Task<StatusFile> UntilConvergedAsync() =>
        run.UntilAsync(Orders, $"{_size} healthy voters", status =>
            status.Phase == "Converged" && status.Revision == _commit && status.HealthyVoters == _size && status.Members.Count == _size
        );

    private async Task AssertHealthyAsync()
    {
        await UntilConvergedAsync();
        await WriterPod.AssertWritingAsync();
    }
}
