using System.Net;

namespace GitOpsOperator.TestKit.Servers;

/// <summary>Simulates a server in a pod that can return arbitrary responses.</summary>
internal sealed class StubHttpServer : IAsyncDisposable
{
    private readonly HttpListener _listener = new();
    private readonly CancellationTokenSource _over = new();
    private readonly Task _serving;

    /// <param name="handler">Writes the response to each request.</param>
    public StubHttpServer(Func<HttpListenerResponse, Task> handler)
    {
        Root = new($"http://127.0.0.1:{LoopbackPorts.Free()}/");
        _listener.Prefixes.Add(Root.ToString());
        _listener.Start();
        _serving = ServeAsync(handler);
    }

    public Uri Root { get; }

    /// <summary>The URL of the request that the handler answers. Requests are answered one at a time.</summary>
    public Uri? RequestUrl { get; private set; }

    /// <summary>The number of bytes that were written before the client disconnected.</summary>
    public long Written { get; private set; }

    /// <summary>Writes the text the given number of times, or until the client disconnects.</summary>
    public async Task RepeatAsync(HttpListenerResponse response, byte[] text, long times)
    {
        for (var i = 0L; i < times; i++)
        {
            await response.OutputStream.WriteAsync(text);
            Written += text.Length;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Closing an HttpListener does not always complete a pending GetContextAsync call, so cancel the wait first.
        await _over.CancelAsync();
        await _serving;
        _listener.Close();
        _over.Dispose();
    }

    private async Task ServeAsync(Func<HttpListenerResponse, Task> handler)
    {
        while (!_over.IsCancellationRequested)
        {
            try
            {
                var context = await _listener.GetContextAsync().WaitAsync(_over.Token);
                using var response = context.Response;
                RequestUrl = context.Request.Url;
                response.SendChunked = true;
                await handler(response);
            }
            catch (Exception e)
                when (e
                        is HttpListenerException
                            or ObjectDisposedException
                            or IOException
                            or InvalidOperationException
                            or OperationCanceledException
                )
            {
                // The client disconnected, or the test has ended.
            }
        }
    }
}
