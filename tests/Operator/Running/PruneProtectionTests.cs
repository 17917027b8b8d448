using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>
/// Runs a complete operator and checks the objects that Argo CD would prune. With label tracking, an Application claims every object whose
/// label <c>app.kubernetes.io/instance</c> is the Application's name.
/// </summary>
[Tier(Tier.Test)]
public sealed class PruneProtectionTests
{
    private const string SyncOptions = "argocd.argoproj.io/sync-options";
    private const string CompareOptions = "argocd.argoproj.io/compare-options";
    private const string Tracked = "app.kubernetes.io/instance=shop";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("gitops-operator.dev/v1alpha1", "EtcdCluster", "size: 1, version: 3.5.33, storage: {size: 1Gi}", "Service")]
    [InlineData("monitoring.coreos.com/v1", "Prometheus", "replicas: 2", "Secret", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("monitoring.coreos.com/v1", "Alertmanager", "replicas: 2", "Secret", Traits = [Tier.Trait, Tier.Long])]
    public async Task Objects_are_protected_on_creation_and_again_after_they_lose_the_annotations(
        string apiVersion,
        string kind,
        string spec,
        string expectedKind
    )
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        world.Commit("orders.yaml", _ => $"apiVersion: {apiVersion}\nkind: {kind}\nmetadata: {{name: shop}}\nspec: {{{spec}}}\n");
        var file = world.Write(
            "config.yaml",
            $"repositories: [{{name: platform, url: {world.RepositoryUrl}}}]\n"
                + "prometheus: {enabled: true}\nalertmanager: {enabled: true}\n"
        );
        var configuration = ConfigurationReader.Read(file, _ => null, _ => { });

        await world.StartOperatorAsync("operator", modules: () => configuration.Modules);

        var created = await WaitAsync(client, objects => objects.OfType<V1StatefulSet>().Any());
        Assert.Contains(created, item => item.GetType().Name == $"V1{expectedKind}");
        Assert.All(created, item => Assert.True(IsProtected(item) && WasAppliedWithProtection(item), Describe(item)));

        // An object from an earlier release has no annotations either.
        var set = created.OfType<V1StatefulSet>().Single();
        var annotations = new Dictionary<string, string?> { [SyncOptions] = null, [CompareOptions] = null };
        var patch = new V1Patch(new { metadata = new { annotations } }, V1Patch.PatchType.MergePatch);
        Assert.False(
            IsProtected(await client.AppsV1.PatchNamespacedStatefulSetAsync(patch, set.Name(), "default", cancellationToken: Token))
        );

        var annotated = (await WaitAsync(client, objects => objects.All(IsProtected))).OfType<V1StatefulSet>().Single();
        Assert.Equal((set.Uid(), set.Generation()), (annotated.Uid(), annotated.Generation()));
    }

    private static bool IsProtected(IMetadata<V1ObjectMeta> item) =>
        item.GetAnnotation(SyncOptions) == "Prune=false,Delete=false" && item.GetAnnotation(CompareOptions) == "IgnoreExtraneous";

    /// <summary>Argo CD could prune an object before a later patch adds the annotations.</summary>
    private static bool WasAppliedWithProtection(IMetadata<V1ObjectMeta> item) =>
        item.Metadata.ManagedFields.Any(entry =>
            entry.Operation == "Apply" && $"{entry.FieldsV1}".Contains(SyncOptions, StringComparison.Ordinal)
        );

    private static string Describe(IMetadata<V1ObjectMeta> item) =>
        $"{item.GetType().Name} {item.Name()}: {item.GetAnnotation(SyncOptions)}";

    private static Task<IMetadata<V1ObjectMeta>[]> WaitAsync(Kubernetes client, Func<IMetadata<V1ObjectMeta>[], bool> isExpected) =>
        Eventually.ReturnsAsync(() => ListTrackedAsync(client), isExpected, objects => string.Join(", ", objects.Select(Describe)), Token);

    /// <summary>Lists the StatefulSets first, so that the result also has every object that was created before them.</summary>
    private static async Task<IMetadata<V1ObjectMeta>[]> ListTrackedAsync(Kubernetes client) =>
        [
            .. (await client.AppsV1.ListStatefulSetForAllNamespacesAsync(labelSelector: Tracked, cancellationToken: Token)).Items,
            .. (await client.CoreV1.ListSecretForAllNamespacesAsync(labelSelector: Tracked, cancellationToken: Token)).Items,
            .. (await client.CoreV1.ListConfigMapForAllNamespacesAsync(labelSelector: Tracked, cancellationToken: Token)).Items,
            .. (await client.CoreV1.ListServiceForAllNamespacesAsync(labelSelector: Tracked, cancellationToken: Token)).Items,
            .. (await client.PolicyV1.ListPodDisruptionBudgetForAllNamespacesAsync(labelSelector: Tracked, cancellationToken: Token)).Items,
        ];
}
