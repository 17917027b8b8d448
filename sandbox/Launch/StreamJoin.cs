using System.Net.Sockets;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>Copies data between two connections until both directions are closed.</summary>
internal static class StreamJoin
{
    private const int BufferSize = 64 * 1024;

    public static async Task RunAsync(Socket left, Socket right, CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(CopyAsync(left, right, cancellationToken), CopyAsync(right, left, cancellationToken));
        }
        catch (SocketException)
        {
            // One connection failed. The caller closes both sockets.
        }
    }

    private static async Task CopyAsync(Socket from, Socket to, CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferSize];
        while (await from.ReceiveAsync(buffer, cancellationToken) is var length and > 0)
        {
            for (var sent = 0; sent < length; )
            {
                sent += await to.SendAsync(buffer.AsMemory(sent, length - sent), cancellationToken);
            }
        }

        to.Shutdown(SocketShutdown.Send);
    }
}
