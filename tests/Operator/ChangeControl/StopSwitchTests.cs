using GitOpsOperator.Operator.ChangeControl;

namespace GitOpsOperator.Operator.Tests.ChangeControl;

/// <summary>
/// Runs a complete operator against an API server. While the stop switch is set, the operator only reports status. It resumes automatically
/// when the switch is cleared.
/// </summary>
[Tier(Tier.Test)]
public sealed class StopSwitchTests
{
    private const string Name = "gitops-operator-default";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stop_switch_blocks_all_changes_until_its_annotation_is_removed()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await client.CoreV1.CreateNamespacedConfigMapAsync(
            new() { Metadata = Thrown("migrating\nthe storage") },
            "default",
            cancellationToken: Token
        );
        var host = await world.StartOperatorAsync("stopped");
        var clusters = OperatorWorld.State(host).Clusters;
        await OperatorWorld.UntilAsync(() => Task.FromResult(RefusalRule() is not null), "the cluster was looked at");

        Assert.Equal("operator-stopped", RefusalRule());
        var refusal = clusters.ListByRepository("platform")[0].Blocker!;
        Assert.Equal("the operator is stopped by hand: migratingthe storage", refusal.Reason);
        Assert.Equal(
            "Run gitops-operator resume, or kubectl -n default annotate configmap gitops-operator-default gitops-operator.dev/stop-",
            refusal.Remediation
        );
        Assert.DoesNotContain((await client.CoreV1.ListNamespacedConfigMapAsync("default", cancellationToken: Token)).Items, map =>
            map.Metadata.Name != Name
        );
        Assert.Empty((await client.CoreV1.ListNamespacedServiceAsync("default", cancellationToken: Token)).Items);

        await client.CoreV1.PatchNamespacedConfigMapAsync(
            new V1Patch($"{{\"metadata\":{{\"annotations\":{{\"{StopSwitch.Annotation}\":null}}}}}}", V1Patch.PatchType.MergePatch),
            Name,
            "default",
            cancellationToken: Token
        );
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count > 0,
            "the first member is started"
        );

        string? RefusalRule() => clusters.ListByRepository("platform").FirstOrDefault()?.Blocker?.Rule;
    }

    [Fact]
    public async Task Stop_switch_set_during_a_change_blocks_further_steps_until_it_is_removed()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var host = await world.StartOperatorAsync("running");
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count > 0,
            "the first member is started"
        );

        await client.CoreV1.CreateNamespacedConfigMapAsync(new() { Metadata = Thrown("") }, "default", cancellationToken: Token);

        // The deletion arrives on a different watch, so wait until the operator has observed the stop switch.
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(host).StopReason is not null),
            "the operator knows that it is stopped"
        );
        Assert.Contains("gitops_operator_stopped 1", (await OperatorWorld.QueryAsync(host, "/metrics")).Text);
        await client.AppsV1.DeleteNamespacedStatefulSetAsync("orders-0", "default", cancellationToken: Token);
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(host).Clusters.ListByRepository("platform")[0].Blocker?.Rule == "operator-stopped"),
            "the cluster is held"
        );
        Assert.Empty((await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items);

        await client.CoreV1.DeleteNamespacedConfigMapAsync(Name, "default", cancellationToken: Token);
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count > 0,
            "the first member is back"
        );
    }

    private static V1ObjectMeta Thrown(string reason) =>
        new()
        {
            Name = Name,
            Annotations = new Dictionary<string, string> { [StopSwitch.Annotation] = reason },
        };
}
