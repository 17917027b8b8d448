using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Reconcile.Tests.Objects;

/// <summary>Tests drift in objects that an older operator version rendered.</summary>
public sealed class OlderRenderingTests
{
    private static readonly OwnerId Owner = new("default");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Adding or removing any field in the pod template would restart the pods.</summary>
    [Fact]
    public async Task Reverting_drift_leaves_the_applied_pod_template_unchanged()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        var maxAge = TimeSpan.FromSeconds(30);
        using var connection = ApiConnection.Open(server.ClientConfiguration(), maxAge, TimeProvider.System);
        var cache = new KubernetesCache(connection, Owner, new() { MaxAge = maxAge }, TimeProvider.System, NullLoggerFactory.Instance);
        var view = new KubernetesView(cache);
        using var stop = new CancellationTokenSource();
        var watching = cache.RunAsync(stop.Token);
        await view.WaitSyncedAsync(Token);
        var objects = new OwnedObjects(connection.Client, view, Leadership.Unconditional, TimeProvider.System);
        var older = Set("older");
        older.Spec.Template.Spec.TerminationGracePeriodSeconds = 60;
        older.Spec.Template.Spec.Containers[0].Env = [new V1EnvVar { Name = "GONE", Value = "1" }];
        await objects.ApplyAsync(objects.Kinds.StatefulSets, older, Token);
        var before = await ReadAsync();
        await connection.Client.AppsV1.PatchNamespacedStatefulSetAsync(
            new V1Patch(
                new { spec = new { replicas = 5, template = new { metadata = new { labels = new { app = "another" } } } } },
                V1Patch.PatchType.MergePatch
            ),
            "orders",
            "default",
            fieldManager: "kubectl",
            cancellationToken: Token
        );

        var newer = Set("newer");
        newer.Spec.Template.Spec.DnsPolicy = "ClusterFirstWithHostNet";
        newer.Spec.Template.Spec.Containers[0].Args = ["--new"];
        var drifts = ObjectDrift.Compare(newer, await ReadAsync(), isManifestUnchanged: true);
        Assert.Equal(
            ["spec.replicas", "spec.template.metadata.labels.app"],
            drifts.Where(fact => fact.Reverts).Select(fact => fact.Path).Order(StringComparer.Ordinal)
        );
        await objects.RevertAsync(newer, drifts, Owner, Token);

        var after = await ReadAsync();
        Assert.Equal(2, after.Spec.Replicas);
        Assert.Equal(KubernetesJson.Serialize(before.Spec.Template), KubernetesJson.Serialize(after.Spec.Template));
        Assert.Equal("older", after.GetAnnotation(ObjectLabels.SpecHashAnnotation));
        Assert.DoesNotContain(ObjectDrift.Compare(newer, after, isManifestUnchanged: true), fact => fact.Reverts);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);

        Task<V1StatefulSet> ReadAsync() =>
            connection.Client.AppsV1.ReadNamespacedStatefulSetAsync("orders", "default", cancellationToken: Token);
    }

    private static V1StatefulSet Set(string hash) =>
        new()
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = new V1ObjectMeta
            {
                Name = "orders",
                NamespaceProperty = "default",
                Labels = new Dictionary<string, string> { [ObjectLabels.Owner] = Owner.Label },
                Annotations = new Dictionary<string, string> { [ObjectLabels.SpecHashAnnotation] = hash },
            },
            Spec = new V1StatefulSetSpec
            {
                Replicas = 2,
                ServiceName = "orders",
                Selector = new V1LabelSelector { MatchLabels = new Dictionary<string, string> { ["set"] = "orders" } },
                Template = new V1PodTemplateSpec
                {
                    Metadata = new V1ObjectMeta
                    {
                        Labels = new Dictionary<string, string> { ["set"] = "orders", ["app"] = "ours" },
                    },
                    Spec = new V1PodSpec { Containers = [new V1Container { Name = "main", Image = "example:1" }] },
                },
            },
        };
}
