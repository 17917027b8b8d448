namespace GitOpsOperator.TestKit;

/// <summary>
/// Moves a fake clock only while the code under test waits for nothing else, so how long an answer takes by real time is no part of the
/// result. It is the handler next to the network, beneath those that make faults: a call that a test swallows is not waited for, and an
/// open watch is none.
/// </summary>
public sealed class Idle : DelegatingHandler
{
    /// <summary>Ends with what the current thread runs without a wait. Null outside of this class.</summary>
    [ThreadStatic]
    private static Task? _run;

    private readonly Lock _lock = new();
    private TaskCompletionSource _reached = new();
    private int _busy;

    public Idle() => _reached.SetResult();

    /// <summary>
    /// Starts code under test. The context that a test may have would delay its steps, and between two of them it would look idle.
    /// </summary>
    public static T Run<T>(Func<T> start)
    {
        var started = default(T);
        Task.Run(() => RunThrough(() => started = start())).GetAwaiter().GetResult();
        return started!;
    }

    /// <summary>Waits until every request was answered and whoever sent it has gone on to its next wait.</summary>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            return _reached.Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Moves a clock once nothing is under way.</summary>
    /// <param name="advance">What it wakes goes on at once, up to its next request or wait.</param>
    public async Task MoveAsync(Action advance, CancellationToken cancellationToken)
    {
        await WaitAsync(cancellationToken);

        // Not on the test's own thread, for the reason that Run has.
        await Task.Run(() => RunThrough(advance), cancellationToken);
    }

    /// <summary>Moves a clock unless something is under way, for a test that may have to answer it first.</summary>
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
        // Completed while the request still counts, and its continuations run at once. So the sender has read the answer and waits
        // again, for another answer or for the clock, before the request is over.
        var answer = new TaskCompletionSource<HttpResponseMessage>();
        Begin();
        _ = CarryAsync(request, answer, _run ?? Task.CompletedTask, cancellationToken);
        return answer.Task;
    }

    /// <summary>Runs code up to its next wait, and lets no request be answered before that: who waits for it would go on later.</summary>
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

    /// <param name="sender">Ends once the sender waits for the answer.</param>
    private async Task CarryAsync(
        HttpRequestMessage request,
        TaskCompletionSource<HttpResponseMessage> answer,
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

            tell = () => answer.SetResult(received);
        }
        catch (OperationCanceledException cancelled)
        {
            tell = () => answer.TrySetCanceled(cancelled.CancellationToken);
        }
        catch (Exception error)
        {
            tell = () => answer.TrySetException(error);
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
