using k8s.Models;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>Runs a probe periodically, and reports each result that reaches the probe's success or failure threshold.</summary>
internal sealed class ProbeLoop(V1Probe probe, Func<CancellationToken, Task<string?>> runProbe, TimeProvider time)
{
    private volatile TaskCompletionSource _trigger = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Runs the probe without waiting for its period.</summary>
    public void Trigger() => _trigger.TrySetResult();

    /// <param name="verdict">Receives the reason for a failure, or null for a success. Returning false stops the loop.</param>
    public async Task RunAsync(Func<string?, bool> verdict, CancellationToken cancellationToken)
    {
        var period = TimeSpan.FromSeconds(probe.PeriodSeconds ?? 10);
        await Task.Delay(TimeSpan.FromSeconds(probe.InitialDelaySeconds ?? 0), time, cancellationToken);
        using var timer = new PeriodicTimer(period, time);
        int successes = 0,
            failures = 0;
        Task tick = Task.CompletedTask;
        while (true)
        {
            _trigger = new(TaskCreationOptions.RunContinuationsAsynchronously);
            if (await runProbe(cancellationToken) is { } reason)
            {
                successes = 0;
                failures = failures + 1;
                if (failures >= (probe.FailureThreshold ?? 3) && !verdict(reason))
                {
                    return;
                }
            }
            else
            {
                successes = successes + 1;
                failures = 0;
                if (successes >= (probe.SuccessThreshold ?? 1) && !verdict(null))
                {
                    return;
                }
            }

            tick = tick.IsCompleted ? timer.WaitForNextTickAsync(cancellationToken).AsTask() : tick;
            await await Task.WhenAny(tick, _trigger.Task);
        }
    }
}
