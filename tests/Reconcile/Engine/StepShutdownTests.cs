using GitOpsOperator.Reconcile.Engine.Loop.Timing;

namespace GitOpsOperator.Reconcile.Tests.Engine;

public sealed class StepShutdownTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Shutdown_does_not_cancel_the_running_step()
    {
        var (time, never) = (TimeProvider.System, TimeSpan.FromHours(1));
        var entered = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        var outcome = new TaskCompletionSource<StepOutcome>();

        // The cache is never started, so no request is sent to this host.
        using var connection = ApiConnection.Open(new() { Host = "http://kubernetes.invalid" }, never, time);
        var cache = new KubernetesCache(connection, new("test"), new(), time, NullLoggerFactory.Instance);
        var timing = new ReconcileTiming { StepLimit = never };
        var services = new DomainServices(
            connection.Client,
            cache,
            cache.Owner,
            Leadership.Unconditional,
            timing,
            time,
            NullLoggerFactory.Instance
        );
        var domain = new NumberDomain(services)
        {
            Observe = (_, _) => Task.FromResult(0),
            Next = (_, _) => new Decision<NumberStep>.Act(new("step")),
            Execute = (_, token) =>
            {
                entered.SetResult(token);
                return outcome.Task;
            },
        };
        using var shutdown = new CancellationTokenSource();
        var control = domain.Runtime.CreateControl(NumberDomain.Cluster, () => { });
        var running = control.RunAsync(shutdown.Token);
        control.SetDesired(NumberDomain.Document("x"), new("", "c0ffee"));
        var stepToken = await entered.Task.WaitAsync(Token);

        // The cancellation has reached all linked tokens when this call completes.
        await shutdown.CancelAsync();

        Assert.Equal((false, false), (stepToken.IsCancellationRequested, running.IsCompleted));
        outcome.SetResult(new StepOutcome.Done());
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
