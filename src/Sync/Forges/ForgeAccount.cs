namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Tracks rate limits and throttles write requests for one account on a Git provider. All repositories that use the same token share one
/// instance.
/// </summary>
#pragma warning disable CA1001 // SemaphoreSlim needs no disposal unless its wait handle is used.
internal sealed class ForgeAccount(TimeProvider time)
#pragma warning restore CA1001
{
    private readonly SemaphoreSlim _writing = new(1, 1);
    private long? _lastWrite;

    /// <summary>The backoff that applies after the provider reports a rate limit or rejects the token.</summary>
    public ForgeBackoff Backoff { get; } = new(time);

    /// <summary>
    /// Sends a write request. If the previous write was too recent, waits until the minimum interval between writes has elapsed.
    /// </summary>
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
