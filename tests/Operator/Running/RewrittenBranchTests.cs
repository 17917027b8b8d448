using GitOpsOperator.Cli.Parsing;
using GitOpsOperator.Reconcile.Commands;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>
/// Tests a branch that is rewritten while the operator is down, after the state folder was deleted with the operator's pod.
/// </summary>
[Tier(Tier.Test)]
public sealed class RewrittenBranchTests : IDisposable
{
    private readonly TestRepository _git = new();

    public void Dispose() => _git.Dispose();

    /// <summary>Leadership can return to a replica, which keeps its state folder for the lifetime of its pod.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Reelected_leader_does_not_fall_back_to_its_stale_local_revision()
    {
        await using var world = await OperatorWorld.StartAsync();
        var old = _git.Commit("Three", ("orders.yaml", Document(3)));
        await FollowAsync("first", old);
        var accepted = _git.Commit("Five", ("orders.yaml", Document(5)));
        await FollowAsync("second", accepted);

        Directory.Move(_git.Bare, $"{_git.Bare}.away");
        var host = await StartAsync(world, "first");
        await OperatorWorld.UntilAsync(() => Task.FromResult(Error(host) is not null), "git is seen to be away");
        Assert.Null(Followed(host));

        Directory.Move($"{_git.Bare}.away", _git.Bare);
        await OperatorWorld.UntilAsync(() => Task.FromResult(Followed(host) == accepted), () => $"it is followed: {Error(host)}");

        async Task FollowAsync(string name, string revision)
        {
            var replica = await StartAsync(world, name);
            await OperatorWorld.UntilAsync(() => Task.FromResult(Followed(replica) == revision), "the commit is followed");
            await world.StopOperatorAsync(replica);
        }
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Rewritten_branch_is_rejected_across_restarts_until_a_commit_confirms_it()
    {
        await using var world = await OperatorWorld.StartAsync();
        _git.Commit("One cluster", ("orders.yaml", Document(1)));
        var accepted = _git.Commit("Larger", ("orders.yaml", Document(3)));
        var host = await StartAsync(world, "first");
        await OperatorWorld.UntilAsync(() => Task.FromResult(Followed(host) == accepted), "the commit is followed");
        await world.StopOperatorAsync(host);

        Rewrite("Something else");
        host = await StartAsync(world, "second");
        await OperatorWorld.UntilAsync(() => Task.FromResult(Error(host) is not null), "the rewrite is seen");
        Assert.Contains("force-pushed", Error(host), StringComparison.Ordinal);
        Assert.Null(Followed(host));
        var configuration = world.Write(
            "config.yaml",
            $"""
            kubeconfig: {world.Kubeconfig}
            stateDirectory: {world.Folder}/commands
            repositories:
              - name: platform
                url: {_git.FileUrl}
            """
        );
        Assert.Equal(ExitCode.Error, (ExitCode)await CommandLine.RunAsync(["plan", "--config", configuration], Modules.Create));

        Rewrite($"Back to one\n\nReplaces-Revision: {accepted[..12]}");
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(Followed(host) == _git.Git(_git.Work, "rev-parse", "HEAD")),
            () => $"the rewrite is followed: {Error(host)}"
        );
    }

    /// <param name="name">The name of the replica's state folder.</param>
    private Task<IHost> StartAsync(OperatorWorld world, string name) => world.StartOperatorAsync(name, configure: configuration =>
        {
            configuration.Repositories =
            [
                new RepositoryConfiguration
                {
                    Name = "platform",
                    Url = _git.FileUrl,
                    Interval = TimeSpan.FromSeconds(1),
                    WriteBack = false,
                },
            ];
        });

    private void Rewrite(string message)
    {
        _git.Git(_git.Work, "reset", "--quiet", "--hard", "HEAD~1");
        File.WriteAllText(Path.Combine(_git.Work, "orders.yaml"), Document(5));
        _git.Git(_git.Work, "commit", "--quiet", "--all", "--allow-empty", "-m", message);
        _git.Git(_git.Work, "push", "--quiet", "--force", "origin", "HEAD");
    }

    private static string? Followed(IHost host) => OperatorWorld.State(host).Repositories["platform"].Applied?.Revision;

    private static string? Error(IHost host) => OperatorWorld.State(host).Repositories["platform"].Report.Error;

    private static string Document(int size) =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: orders
            spec:
              size: {size}
              version: 3.5.16
              storage:
                size: 1Gi

            """;
}
