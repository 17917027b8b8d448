namespace GitOpsOperator.Operator.Election;

/// <summary>Acquires a set of Leases and renews them until the session is disposed.</summary>
internal sealed class LeadershipSession : IAsyncDisposable
{
    private readonly ImmutableArray<LeaseElection> _elections;
    private readonly CancellationTokenSource _stopSource;
    private int _disposed;

    private LeadershipSession(ImmutableArray<LeaseElection> elections, Task leaseLost, CancellationTokenSource stopSource) =>
        (_elections, LeaseLost, _stopSource) = (elections, leaseLost, stopSource);

    /// <summary>
    /// A task that completes when another process acquires one of the Leases. The task is canceled when this process releases the Leases.
    /// </summary>
    public Task LeaseLost { get; }

    /// <param name="elections">
    /// The Leases to acquire. If leader election is disabled, the list is empty and leadership is never lost.
    /// </param>
    public static async Task<LeadershipSession> AcquireAsync(ImmutableArray<LeaseElection> elections, CancellationToken cancellationToken)
    {
        var stopSource = new CancellationTokenSource();
        try
        {
            await using var registration = cancellationToken.UnsafeRegister(_ => stopSource.Cancel(), null);
            var acquisitions = elections.Select(election => election.AcquireAsync(stopSource.Token)).ToArray();

            // Renew each acquired Lease while waiting for the remaining Leases.
            var renewals = elections
                .Zip(acquisitions, (election, acquisition) => RenewAfterAcquisitionAsync(election, acquisition, stopSource.Token))
                .ToArray();
            var leaseLost = elections.IsEmpty ? Task.Delay(Timeout.Infinite, stopSource.Token) : Task.WhenAny(renewals).Unwrap();
            var allAcquired = Task.WhenAll(acquisitions);
            await Task.WhenAny(allAcquired, leaseLost).Unwrap();
            cancellationToken.ThrowIfCancellationRequested();
            if (!acquisitions.All(task => task.IsCompletedSuccessfully))
            {
                throw new IOException("Lost a Lease to another process while waiting to acquire the remaining Leases");
            }

            return new(elections, leaseLost, stopSource);
        }
        catch
        {
            await stopSource.CancelAsync();
            stopSource.Dispose();
            throw;
        }
    }

    /// <summary>Releases the Leases. All work that depends on them must have stopped. Repeated calls have no effect.</summary>
    public async ValueTask DisposeAsync()
    {
        var wasDisposed = Interlocked.Exchange(ref _disposed, 1) == 1;
        if (wasDisposed)
        {
            return;
        }

        await _stopSource.CancelAsync();
        await LeaseLost.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var election in _elections)
        {
            await election.ReleaseAsync();
        }

        _stopSource.Dispose();
    }

    private static async Task RenewAfterAcquisitionAsync(LeaseElection election, Task acquisition, CancellationToken cancellationToken)
    {
        await acquisition;
        await election.RenewUntilLostAsync(cancellationToken);
    }
}
