using GitOpsOperator.Reconcile.Engine.Loop.Timing;

namespace GitOpsOperator.Reconcile.Tests.Engine;

public sealed class PassPacerTests
{
    [Fact]
    public void Pass_in_a_simulation_does_not_yield_to_a_busy_thread_pool()
    {
        var pacer = new PassPacer();
        var previousContext = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(new());
        try
        {
            for (var item = 0; item < 10_000; item++)
            {
                ThreadPool.QueueUserWorkItem(_ => Thread.SpinWait(100));
            }

            Assert.True(pacer.WaitAsync(TestContext.Current.CancellationToken).IsCompletedSuccessfully);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(previousContext);
        }
    }
}
