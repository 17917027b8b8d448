namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>A proxy to a Git server for use with <see cref="StubServer"/>. It can slow down or truncate responses.</summary>
internal sealed class UnreliableGitProxy(Uri server)
{
    /// <summary>The number of response bytes that each connection forwards before it stops.</summary>
    public long Length { get; set; } = long.MaxValue;

    /// <summary>Whether the connection remains open after it stops forwarding data.</summary>
    public bool StaysOpen { get; set; }

    /// <summary>The delay between two chunks of a response.</summary>
    public TimeSpan Pause { get; set; }

    public async Task CarryAsync(NetworkStream client, CancellationToken cancellationToken)
    {
        using var onward = new TcpClient();
        await onward.ConnectAsync(IPAddress.Loopback, server.Port, cancellationToken);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var requests = client.CopyToAsync(onward.GetStream(), end.Token);
        var buffer = new byte[4096];
        var carried = 0L;
        int read;
        while ((read = await onward.GetStream().ReadAsync(buffer, cancellationToken)) > 0 && (carried += read) <= Length)
        {
            await client.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            if (Pause > TimeSpan.Zero)
            {
                await Task.Delay(Pause, cancellationToken);
            }
        }

        if (StaysOpen)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }

        await end.CancelAsync();
        await Task.WhenAny(requests);
    }
}
