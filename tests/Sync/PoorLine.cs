using System.Net;
using System.Net.Sockets;

namespace GitOpsOperator.Sync.Tests;

/// <summary>The way to a git server, for a <see cref="StubServer"/>: slow, or broken off in the middle of an answer.</summary>
internal sealed class PoorLine(Uri server)
{
    /// <summary>Bytes of answers that one connection brings before it ends.</summary>
    public long Length { get; set; } = long.MaxValue;

    /// <summary>At its end nothing more comes, and it stays open.</summary>
    public bool StaysOpen { get; set; }

    /// <summary>Between two pieces of an answer.</summary>
    public TimeSpan Pause { get; set; }

    public async Task CarryAsync(NetworkStream client, CancellationToken cancellationToken)
    {
        using var onward = new TcpClient();
        await onward.ConnectAsync(IPAddress.Loopback, server.Port, cancellationToken);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var questions = client.CopyToAsync(onward.GetStream(), end.Token);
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
        await Task.WhenAny(questions);
    }
}
