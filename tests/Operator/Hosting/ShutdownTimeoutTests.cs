using System.CommandLine;
using GitOpsOperator.Cli.Parsing;
using GitOpsOperator.Operator.Tests.Running;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace GitOpsOperator.Operator.Tests.Hosting;

/// <summary>
/// Tests the two timeouts that can interrupt a step after SIGTERM. <see cref="TerminationTests"/> sends the signal to a real process.
/// </summary>
public sealed class ShutdownTimeoutTests
{
    [Theory]
    [InlineData("run")]
    [InlineData("sync")]
    public async Task Command_that_executes_steps_waits_for_the_current_step(string command)
    {
        var invocation = new InvocationConfiguration { Output = TextWriter.Null, Error = TextWriter.Null };

        await CommandLine.RunAsync([command, "--help"], Modules.Create, invocation);

        AssertBetweenStepLimitAndGracePeriod(invocation.ProcessTerminationTimeout);
    }

    [Fact]
    public async Task Host_waits_for_the_current_step()
    {
        await using var world = await OperatorWorld.StartAsync();

        var host = await world.StartOperatorAsync("operator", configure: configuration => configuration.Repositories = []);

        AssertBetweenStepLimitAndGracePeriod(host.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout);
    }

    /// <summary>The operator releases its Lease after the step, and the kubelet kills the process at the end of the grace period.</summary>
    private static void AssertBetweenStepLimitAndGracePeriod(TimeSpan? timeout)
    {
        var pod = KubernetesYaml.Deserialize<V1Deployment>(File.ReadAllText(Checkout.File("deploy", "deployment.yaml"))).Spec.Template.Spec;

        Assert.InRange(
            Assert.NotNull(timeout).TotalSeconds,
            new ReconcileTiming().StepLimit.TotalSeconds + 1,
            Assert.NotNull(pod.TerminationGracePeriodSeconds) - 1
        );
    }
}
