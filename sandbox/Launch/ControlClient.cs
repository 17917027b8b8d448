using System.Net.Sockets;
using System.Text;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>A control request to the sandbox failed.</summary>
internal sealed class ControlException(string message) : Exception(message);

/// <summary>
/// Sends requests to the sandbox's inner process over a Unix socket, which is reachable across network namespaces. Each connection carries
/// one request, which is a line of space-separated words. The response is a line that starts with "ok" or "error".
/// </summary>
internal static class ControlClient
{
    /// <summary>Sends a request and returns the text after "ok".</summary>
    public static async Task<string> RequestAsync(string socketPath, string request, CancellationToken cancellationToken)
    {
        using var socket = await SendAsync(socketPath, request, cancellationToken);
        return await ReadResponseAsync(socket, cancellationToken);
    }

    /// <summary>Opens a connection to an address inside the sandbox.</summary>
    public static async Task<Socket> ConnectAsync(string socketPath, string host, int port, CancellationToken cancellationToken)
    {
        var socket = await SendAsync(socketPath, string.Create(null, $"connect {host} {port}"), cancellationToken);
        try
        {
            await ReadResponseAsync(socket, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Makes the API server pause the next write to a resource. The hold is active when this method returns.</summary>
    public static async Task<HeldWrite> HoldAsync(string socketPath, HoldPoint point, string resource, CancellationToken cancellationToken)
    {
        var socket = await SendAsync(socketPath, $"hold {point} {resource}", cancellationToken);
        try
        {
            await ReadResponseAsync(socket, cancellationToken);
            return new(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Reads one line without buffering, because the bytes after it can belong to a forwarded connection.</summary>
    public static async Task<string> ReadLineAsync(Socket socket, CancellationToken cancellationToken)
    {
        var line = new List<byte>();
        var buffer = new byte[1];
        while (await socket.ReceiveAsync(buffer, cancellationToken) == 1 && buffer[0] != (byte)'\n')
        {
            line.Add(buffer[0]);
        }

        return Encoding.UTF8.GetString([.. line]);
    }

    public static async Task WriteLineAsync(Socket socket, string line, CancellationToken cancellationToken) =>
        await socket.SendAsync(Encoding.UTF8.GetBytes(line.ReplaceLineEndings(" ") + "\n"), cancellationToken);

    private static async Task<Socket> SendAsync(string socketPath, string request, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), cancellationToken);
            await WriteLineAsync(socket, request, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    internal static async Task<string> ReadResponseAsync(Socket socket, CancellationToken cancellationToken)
    {
        var response = await ReadLineAsync(socket, cancellationToken);
        return response.StartsWith("ok", StringComparison.Ordinal)
            ? response[2..].Trim()
            : throw new ControlException(
                response.Length == 0 ? "the sandbox did not respond" : response.Replace("error ", "", StringComparison.Ordinal)
            );
    }
}
