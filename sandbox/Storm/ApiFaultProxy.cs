using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>
/// A TCP proxy between the operator and the API server. It can freeze, so that requests get no response, or delay responses, so that the
/// operator sees stale data.
/// </summary>
internal sealed class ApiFaultProxy : IDisposable
{
    private const int BufferSize = 64 * 1024;

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly TimeProvider _time;
    private volatile TaskCompletionSource _open = Opened();
    private long _lateTicks;

    public ApiFaultProxy(TimeProvider time)
    {
        _time = time;
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
    }

    /// <summary>The port that the proxy listens on at 127.0.0.1.</summary>
    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    /// <summary>The delay that is added to responses. Zero disables the delay.</summary>
    public TimeSpan Late
    {
        get => TimeSpan.FromTicks(Interlocked.Read(ref _lateTicks));
        set => Interlocked.Exchange(ref _lateTicks, value.Ticks);
    }

    public void Freeze() => _open = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Reverses <see cref="Freeze"/>.</summary>
    public void Thaw() => _open.TrySetResult();

    /// <summary>Forwards connections to the API server's port on 127.0.0.1.</summary>
    public async Task RunAsync(int apiPort, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptAsync(cancellationToken), apiPort, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested) { }
    }

    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync(Socket accepted, int apiPort, CancellationToken cancellationToken)
    {
        using (accepted)
        {
            try
            {
                using var api = await SocketForwarder.ConnectAsync(new IPEndPoint(IPAddress.Loopback, apiPort), cancellationToken);
                using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                var upstream = CarryAsync(accepted, api, () => TimeSpan.Zero, over.Token);
                var back = CarryAsync(api, accepted, () => Late, over.Token);

                // Close both sides when either side closes, so that a disconnected client does not leave a watch open.
                await Task.WhenAny(upstream, back);
                await over.CancelAsync();
                await Task.WhenAll(upstream, back);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException) { }
        }
    }

    private async Task CarryAsync(Socket from, Socket to, Func<TimeSpan> late, CancellationToken cancellationToken)
    {
        var under = Channel.CreateUnbounded<(DateTimeOffset Due, byte[] Bytes)>();
        var sending = SendAsync(under.Reader, to, cancellationToken);
        var buffer = new byte[BufferSize];
        while (!sending.IsCompleted && await from.ReceiveAsync(buffer, cancellationToken) is var length and > 0)
        {
            await under.Writer.WriteAsync((_time.GetUtcNow() + late(), buffer[..length]), cancellationToken);
        }

        under.Writer.Complete();
        await sending;
    }

    private async Task SendAsync(ChannelReader<(DateTimeOffset Due, byte[] Bytes)> under, Socket to, CancellationToken cancellationToken)
    {
        await foreach (var (due, bytes) in under.ReadAllAsync(cancellationToken))
        {
            if (due - _time.GetUtcNow() is { Ticks: > 0 } early)
            {
                await Task.Delay(early, _time, cancellationToken);
            }

            await _open.Task.WaitAsync(cancellationToken);
            for (var sent = 0; sent < bytes.Length; )
            {
                sent += await to.SendAsync(bytes.AsMemory(sent), cancellationToken);
            }
        }
    }

    private static TaskCompletionSource Opened()
    {
        var open = new TaskCompletionSource();
        open.SetResult();
        return open;
    }
}
