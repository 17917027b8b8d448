using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>Follows <c>etcd.assignUserIds</c> from the configuration file to the objects that a complete operator creates.</summary>
[Tier(Tier.Test)]
public sealed class AssignedUserIdTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("{}", 65532L)]
    [InlineData("{assignUserIds: false}", null)]
    public async Task Members_and_restore_pods_have_fixed_IDs_unless_the_configuration_disables_them(string etcd, long? id)
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        world.Commit("copy.yaml", _ =>
            world.Document.Replace("orders", "copy", StringComparison.Ordinal) + "\n  restore: {claim: backups, file: a.db}\n"
        );
        var file = world.Write("config.yaml", $"repositories: [{{name: platform, url: {world.RepositoryUrl}}}]\netcd: {etcd}\n");
        var configuration = ConfigurationReader.Read(file, _ => null, _ => { });

        await world.StartOperatorAsync("operator", modules: () => configuration.Modules);

        var pods = await Eventually.ReturnsAsync(
            () => ReadPodSpecsAsync(client),
            specs => specs.Length == 2,
            specs => $"expected a member and a restore pod, but found {specs.Length} objects",
            Token
        );
        Assert.All(pods.Select(pod => pod.SecurityContext), context =>
            Assert.Equal((id, id, id), (context.RunAsUser, context.RunAsGroup, context.FsGroup))
        );
    }

    private static async Task<V1PodSpec[]> ReadPodSpecsAsync(Kubernetes client)
    {
        var sets = await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token);
        var pods = await client.CoreV1.ListNamespacedPodAsync("default", cancellationToken: Token);
        return [.. sets.Items.Select(set => set.Spec.Template.Spec), .. pods.Items.Select(pod => pod.Spec)];
    }
}
