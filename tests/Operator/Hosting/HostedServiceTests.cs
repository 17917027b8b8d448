using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Tests.Outputs.Http;
using GitOpsOperator.Reconcile.Commands;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Operator.Tests.Hosting;

/// <summary>These tests change the exit code of the process, so they do not run in parallel with other tests.</summary>
[Collection(OneOperator.Name)]
public sealed class HostedServiceTests : IDisposable
{
    private readonly ApplicationLifetime _lifetime = new(NullLogger<ApplicationLifetime>.Instance);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Environment.ExitCode = 0;

    [Theory]
    [InlineData("fails")]
    [InlineData("returns")]
    [InlineData("times out")]
    public async Task Task_that_ends_early_stops_the_operator_with_an_error(string ending)
    {
        var task = ending switch
        {
            "fails" => Task.FromException(new IOException()),
            "returns" => Task.CompletedTask,
            _ => Task.FromCanceled(new(canceled: true)),
        };
        using var service = new TestService(_lifetime, _ => task);

        await service.StartAsync(Token);
        await service.ExecuteTask!;

        Assert.Equal((true, (int)ExitCode.Error), (_lifetime.ApplicationStopping.IsCancellationRequested, Environment.ExitCode));
    }

    [Fact]
    public async Task Task_that_fails_because_of_the_shutdown_keeps_the_exit_code()
    {
        var started = new TaskCompletionSource();
        using var service = new TestService(_lifetime, async cancellationToken =>
        {
            started.SetResult();
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new IOException();
        });
        await service.StartAsync(Token);
        await started.Task;

        await service.StopAsync(Token);

        Assert.Equal((true, 0), (service.ExecuteTask!.IsCompletedSuccessfully, Environment.ExitCode));
    }

    [Fact]
    public async Task Each_repository_has_only_the_services_that_it_enables()
    {
        await using var world = await OperatorWorld.StartAsync();
        var pulls = new Operator.Configuration.PullRequestConfiguration
        {
            Api = "http://127.0.0.1/",
            Repository = "a/b",
            TokenFile = world.Write("token", "t"),
        };

        using var host = OperatorHost.Build(
            new()
            {
                Kubeconfig = world.Kubeconfig,
                StateDirectory = Path.Combine(world.Folder, "state"),
                Repositories =
                [
                    new() { Name = "written", Url = world.RepositoryUrl },
                    new()
                    {
                        Name = "reviewed",
                        Url = world.RepositoryUrl,
                        WriteBack = false,
                        PullRequests = pulls,
                    },
                ],
            }
        );

        Assert.Equal(["written", "reviewed"], host.Services.GetByRepository<RepositoryFollower>().Values.Select(follower => follower.Name));
        Assert.Equal(["written", "reviewed"], host.Services.GetByRepository<RepositoryUpkeep>().Keys);
        Assert.Equal(["written"], host.Services.GetByRepository<StatusBranchWriter>().Keys);
        Assert.Equal(["reviewed"], host.Services.GetByRepository<PullRequestPass>().Values.Select(pass => pass.Repository));
    }

    private sealed class TestService(IHostApplicationLifetime lifetime, Func<CancellationToken, Task> task)
        : EssentialService(lifetime, NullLogger.Instance)
    {
        protected override Task RunAsync(CancellationToken cancellationToken) => task(cancellationToken);
    }
}
