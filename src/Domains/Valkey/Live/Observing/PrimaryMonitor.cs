using System.Net.Sockets;
using GitOpsOperator.Domains.Valkey.Live.Access;

namespace GitOpsOperator.Domains.Valkey.Live.Observing;

/// <summary>
/// Pings a primary between reconcile passes, and wakes its cluster when the primary fails or recovers. Kubernetes reports a silent failure
/// too late. The monitor also keeps trying a failed primary, so that no pass has to wait for it.
/// </summary>
internal sealed class PrimaryMonitor(Func<ServerQueries> createQueries, ChangeSignal signal, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private (string?, string?, TimeSpan)? _target;
    private Watch? _watch;

    /// <summary>Completes once the primary does not respond, with <see cref="EndOfStreamException"/> if it has exited.</summary>
    public Task<IOException>? Failure => _watch?.Failure.Task;

    public bool IsResponsive => _watch is { IsConnected: true };

    /// <param name="primary">Null to stop monitoring.</param>
    public void Follow(MemberLive? primary, ValkeySpec? spec, CancellationToken cancellationToken)
    {
        var interval = spec is null ? default : ChooseInterval(spec);
        var target = (primary?.Pod?.Uid, primary?.Pod?.Address, interval);
        if (target == _target && _watch is { Stop.IsCancellationRequested: false })
        {
            return;
        }

        Dispose();
        _target = target;
        if (primary is not null)
        {
            _watch = new(CancellationTokenSource.CreateLinkedTokenSource(cancellationToken));
            _ = RunAsync(_watch, primary, interval, _watch.Stop.Token);
        }
    }

    /// <summary>
    /// A terminating primary pauses its writes, and exits once its replicas have acknowledged them, which can take them a second. A failed
    /// request only keeps that delay.
    /// </summary>
    public void HastenExit(IEnumerable<MemberLive> replicas)
    {
        if (_watch is { } watch)
        {
            watch.Acknowledgments ??= Task.WhenAll(
                replicas.Select(replica => createQueries().RequestAcknowledgmentsAsync(replica, watch.Stop.Token))
            );
        }
    }

    public void Dispose()
    {
        _watch?.Stop.Cancel();
        _watch?.Stop.Dispose();
        _watch = null;
    }

    /// <summary>A ping and its timeout end before a failover is due. The server closes a connection that is idle for too long.</summary>
    private static TimeSpan ChooseInterval(ValkeySpec spec)
    {
        var seconds = Math.Max(1, spec.FailoverDelay.TotalSeconds - 3);
        var idleLimit = double.Parse(spec.Settings.FindValue("timeout"), CultureInfo.InvariantCulture);
        return TimeSpan.FromSeconds(idleLimit > 0 ? Math.Min(seconds, idleLimit / 2) : seconds);
    }

    private async Task RunAsync(Watch watch, MemberLive primary, TimeSpan interval, CancellationToken cancellationToken)
    {
        void OnConnected()
        {
            watch.IsConnected = true;
            Report(watch, failure: null);
        }

        EndOfStreamException? close = null;
        while (!cancellationToken.IsCancellationRequested)
        {
            var pause = Task.Delay(RetryDelay, time, cancellationToken);
            try
            {
                await createQueries().PingUntilFailureAsync(primary, interval, OnConnected, cancellationToken);
            }
            catch (EndOfStreamException error)
            {
                // A running server or a proxy can close the connection too. Only an exit also refuses the next one.
                (watch.IsConnected, close) = (false, error);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                // The query of the next pass reports any other error, such as the reply of a server that runs a script.
                var failure = error is ErrorReplyException or PasswordException ? null : error as IOException;
                var isRefused = error.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
                watch.IsConnected = false;
                Report(watch, isRefused ? close ?? failure : failure);
                close = null;
            }

            await pause;
        }
    }

    private void Report(Watch watch, IOException? failure)
    {
        if (watch.Failure.Task.IsCompleted == failure is not null)
        {
            return;
        }

        if (failure is null)
        {
            watch.Failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
        else
        {
            watch.Failure.SetResult(failure);
        }

        signal.Notify();
    }

    private sealed class Watch(CancellationTokenSource stop)
    {
        public CancellationTokenSource Stop => stop;

        public bool IsConnected { get; set; }

        public Task? Acknowledgments { get; set; }

        public TaskCompletionSource<IOException> Failure { get; set; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
