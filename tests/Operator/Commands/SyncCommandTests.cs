using GitOpsOperator.Operator.Commands;
using GitOpsOperator.Operator.Tests.Running;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Tests.Commands;

/// <summary><c>sync</c> ends with success only where everything that git says is so.</summary>
[Tier(Tier.Test)]
public sealed class SyncCommandTests
{
    private const string Broken = "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: NAME}\nspec: {size: 0}\n";

    [Fact]
    public async Task Broken_documents_alone_are_an_answer_at_once()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => Broken.Replace("NAME", "orders", StringComparison.Ordinal));

        Assert.Equal(ExitCode.Blocked, await SyncAsync(world, seconds: 600));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Of_a_cluster_that_has_not_come_to_rest_it_says_so()
    {
        await using var world = await OperatorWorld.StartAsync();

        Assert.Equal(ExitCode.Progressing, await SyncAsync(world, seconds: 3));
    }

    [Fact]
    public async Task A_blocked_cluster_ends_it_with_the_code_that_wait_has()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", text => text.Replace("name: orders", "name: orders\n  namespace: missing", StringComparison.Ordinal));

        Assert.Equal(ExitCode.Blocked, await SyncAsync(world, seconds: 600));
    }

    private static async Task<ExitCode> SyncAsync(OperatorWorld world, int seconds)
    {
        var configuration = world.Write(
            "config.yaml",
            $"""
            kubeconfig: {world.Kubeconfig}
            stateDirectory: {world.Folder}/sync
            repositories:
              - name: platform
                url: {world.RepositoryUrl}
                writeBack: false
            """
        );
        return (ExitCode)await CommandLine.RunAsync(["sync", "--config", configuration, "--timeout", $"{seconds}"], Modules.Create);
    }
}
