namespace GitOpsOperator.TestKit;

/// <summary>
/// Advances a fake clock only while the code under test has no requests in flight, so that real response times cannot affect the result.
/// Install this handler closest to the network, below any fault-injecting handlers. Requests that those handlers drop then do not count as
/// in flight. Open watches do not count either.
/// </summary>
public sealed class InFlightRequestTracker : DelegatingHandler
{
    /// <summary>Completes when the code on the current thread reaches its next wait. Null unless this class is running that code.</summary>
    [ThreadStatic]
    private static Task? _run;

    private readonly Lock _lock = new();
    private TaskCompletionSource _reached = new();
    private int _busy;

    public InFlightRequestTracker() => _reached.SetResult();

    /// <summary>
    /// Starts the code under test on the thread pool. The test's synchronization context would delay continuations, and the code would
    /// appear idle during these delays.
    /// </summary>
    public static T Run<T>(Func<T> start)
    {
        var started = default(T);
        Task.Run(() => RunThrough(() => started = start())).GetAwaiter().GetResult();
        return started!;
    }

    /// <summary>Waits until every request has received a response and every caller has reached its next wait.</summary>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            return _reached.Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Waits until no request is in flight, and then advances the clock.</summary>
    /// <param name="advance">Advances the clock. Any code that this wakes runs synchronously until its next request or wait.</param>
    public async Task MoveAsync(Action advance, CancellationToken cancellationToken)
    {
        await WaitAsync(cancellationToken);

        // Avoid the test's synchronization context, as explained on Run.
        await Task.Run(() => RunThrough(advance), cancellationToken);
    }

    /// <summary>
    /// Advances the clock only if no request is in flight. Use this method if the test itself may have to respond to a request first.
    /// </summary>
    /// <inheritdoc cref="MoveAsync"/>
    public Task TryMoveAsync(Action advance, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_busy > 0)
            {
                return Task.CompletedTask;
            }
        }

        return Task.Run(() => RunThrough(advance), cancellationToken);
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // This task completes while the request still counts as in flight, and its continuations run synchronously. The caller has
        // therefore processed the response and reached its next wait before the handler becomes idle.
        var completion = new TaskCompletionSource<HttpResponseMessage>();
        Begin();
        _ = CarryAsync(request, completion, _run ?? Task.CompletedTask, cancellationToken);
        return completion.Task;
    }

    /// <summary>
    /// Runs code until its next wait, and holds back the responses to its requests until then. If a response arrived before the code
    /// awaited it, the code would continue after the handler had become idle.
    /// </summary>
    private static void RunThrough(Action code)
    {
        var before = _run;
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _run = ended.Task;
        try
        {
            code();
        }
        finally
        {
            _run = before;
            ended.SetResult();
        }
    }

    /// <param name="sender">Completes when the caller is waiting for the response.</param>
    private async Task CarryAsync(
        HttpRequestMessage request,
        TaskCompletionSource<HttpResponseMessage> completion,
        Task sender,
        CancellationToken cancellationToken
    )
    {
        Action tell;
        try
        {
            var received = await base.SendAsync(request, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.None);
            if (request.RequestUri?.Query.Contains("watch=true", StringComparison.Ordinal) != true)
            {
                await received.Content.LoadIntoBufferAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.None);
            }

            tell = () => completion.SetResult(received);
        }
        catch (OperationCanceledException cancelled)
        {
            tell = () => completion.TrySetCanceled(cancelled.CancellationToken);
        }
        catch (Exception error)
        {
            tell = () => completion.TrySetException(error);
        }

        await sender.ConfigureAwait(ConfigureAwaitOptions.None);
        RunThrough(tell);
        End();
    }

    private void Begin()
    {
        lock (_lock)
        {
            if (_busy++ == 0)
            {
                _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }
    }

    private void End()
    {
        lock (_lock)
        {
            if (--_busy == 0)
            {
                _reached.SetResult();
            }
        }
    }
}
