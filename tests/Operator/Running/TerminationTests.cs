using System.Diagnostics;
using GitOpsOperator.OperatorKit.Tools;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Operator.Tests.Running;

[Tier(Tier.Test)]
public sealed class TerminationTests
{
    /// <summary>By default, System.CommandLine ends the process two seconds after a signal. The step must take longer.</summary>
    private static readonly TimeSpan SlowStep = TimeSpan.FromSeconds(4);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Operator_finishes_a_slow_step_and_releases_its_Lease_after_SIGTERM()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        using var write = world.Api.Holds.Next(HoldPoint.Before, "statefulsets/orders-0");
        var configuration = world.Write(
            "config.yaml",
            $"kubeconfig: {world.Kubeconfig}\nstateDirectory: {world.Folder}/state\nleaderElection: {{enabled: true}}\n"
                + $"http: {{listen: ''}}\nrepositories: [{{name: platform, url: {world.RepositoryUrl}, writeBack: false}}]\n"
        );
        using var process = Process.Start(Path.Combine(AppContext.BaseDirectory, "gitops-operator"), ["run", "--config", configuration]);
        try
        {
            var exit = process.WaitForExitAsync(Token);
            await OperatorWorld.UntilAsync(() => Task.FromResult(write.Held.IsCompleted), "the operator creates the first member");

            await Programs.RunAsync("sh", ["-c", $"kill -TERM {process.Id}"], "", Token);
            await Task.WhenAny(exit, Task.Delay(SlowStep, Token));
            write.Dispose();
            await exit;
        }
        finally
        {
            process.Kill();
        }

        var lease = await client.CoordinationV1.ReadNamespacedLeaseAsync("gitops-operator-default", "default", cancellationToken: Token);
        Assert.Equal((0, ""), (process.ExitCode, lease.Spec.HolderIdentity ?? ""));
    }
}
