namespace GitOpsOperator.Sync.Forges;

/// <summary>What holds for all repositories that call one forge with one token: its limit on calls, and the distance of writes.</summary>
#pragma warning disable CA1001 // A semaphore whose wait handle is never taken holds nothing that would have to be disposed of.
internal sealed class ForgeAccount(TimeProvider time)
#pragma warning restore CA1001
{
    private readonly SemaphoreSlim _writing = new(1, 1);
    private long? _lastWrite;

    /// <summary>Pauses after a limit on calls and after a refused token.</summary>
    public ForgeBackoff Backoff { get; } = new(time);

    /// <summary>Sends a request that writes, when the one before it has ended long enough ago.</summary>
    public async Task<HttpResponseMessage> WriteAsync(
        Func<Task<HttpResponseMessage>> send,
        TimeSpan distance,
        CancellationToken cancellationToken
    )
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            if (_lastWrite is { } last && distance - time.GetElapsedTime(last) is { Ticks: > 0 } pause)
            {
                await Task.Delay(pause, time, cancellationToken);
            }

            return await send();
        }
        finally
        {
            _lastWrite = time.GetTimestamp();
            _writing.Release();
        }
    }
}
