using System.Net;
using System.Net.Sockets;
using System.Text;
using GitOpsOperator.Reconcile.Connecting;

namespace GitOpsOperator.Domains.Valkey.Live.Access;

/// <summary>
/// One TCP connection to a server, for one caller at a time. It never reconnects, so all its commands reach the process that was identified
/// on it. A multiplexing client is unsuitable, because it sends commands of its own, even inside a transaction.
/// </summary>
internal sealed class ServerConnection(Stream stream) : IDisposable
{
    private const string ConnectionError = "cannot connect to the server";

    private static readonly TimeSpan ReplyLimit = TimeSpan.FromSeconds(10);

    private readonly ReplyReader _reader = new(stream);

    /// <exception cref="IOException">The server is unreachable or rejects the password.</exception>
    public static async Task<ServerConnection> OpenAsync(
        PodConnections? connections,
        ServerAddress address,
        string? user,
        string? password,
        CancellationToken cancellationToken
    ) => new(await OpenStreamAsync(connections, address, user, password, cancellationToken));

    /// <summary>Opens an authenticated stream, for commands whose replies the caller reads itself.</summary>
    /// <exception cref="IOException">The server is unreachable or rejects the password.</exception>
    public static async Task<Stream> OpenStreamAsync(
        PodConnections? connections,
        ServerAddress address,
        string? user,
        string? password,
        CancellationToken cancellationToken
    )
    {
        Stream? stream = null;
        try
        {
            var endpoint = new DnsEndPoint(address.Host, address.Port);
            stream = connections is null
                ? await PodConnections.ConnectDirectlyAsync(endpoint, cancellationToken)
                : await connections.OpenAsync(endpoint, cancellationToken);
            if (address.TrustBundle is { } trustBundle)
            {
                stream = await ServerTls.AuthenticateAsync(stream, trustBundle, cancellationToken);
            }

            await ServerProbe.EnsureServerAcceptsClientsAsync(stream, user, password, cancellationToken);
            (var opened, stream) = (stream, null);
            return opened;
        }
        catch (Exception error) when (error is SocketException or TimeoutException)
        {
            throw new IOException(ConnectionError, error);
        }
        finally
        {
            stream?.Dispose();
        }
    }

    /// <exception cref="IOException">The server rejected the command, or its result is unknown.</exception>
    public async Task<ServerReply> SendAsync(string[] command, CancellationToken cancellationToken) =>
        (await ExchangeAsync([command], cancellationToken))[0];

    /// <summary>Sends commands as one transaction, so that a crash of the operator cannot separate them.</summary>
    public async Task SendTransactionAsync(string[][] commands, CancellationToken cancellationToken)
    {
        // If the server rejected MULTI, it would run the following commands one by one.
        await SendAsync(["MULTI"], cancellationToken);
        var replies = await ExchangeAsync([.. commands, ["EXEC"]], cancellationToken);
        if (replies[^1].Items.FirstOrDefault(reply => reply.IsError) is { } error)
        {
            throw new RejectedChangeException(new ErrorReplyException(error.Text, new(error.Text)));
        }
    }

    public async Task<ServerInfo> ReadInfoAsync(CancellationToken cancellationToken) =>
        new((await SendAsync(["INFO"], cancellationToken)).Text);

    public void Dispose() => stream.Dispose();

    private async Task<List<ServerReply>> ExchangeAsync(string[][] commands, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ReplyLimit);
        List<ServerReply> replies = [];
        try
        {
            await stream.WriteAsync(Encoding.UTF8.GetBytes(string.Concat(commands.Select(ServerProbe.EncodeCommand))), timeout.Token);
            await stream.FlushAsync(timeout.Token);
            while (replies.Count < commands.Length)
            {
                replies.Add(await _reader.ReadAsync(timeout.Token));
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // A late reply must not be mistaken for the reply to the next command.
            Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"{commands[^1][0]} failed: no response", error);
        }

        var failedIndex = replies.FindIndex(reply => reply.IsError);
        return failedIndex < 0
            ? replies
            : throw new ErrorReplyException(
                $"{commands[failedIndex][0]} failed: {replies[failedIndex].Text}",
                new(replies[failedIndex].Text)
            );
    }
}

/// <param name="TrustBundle">The CAs that may have signed the server's certificate, or null for a plaintext connection.</param>
internal sealed record ServerAddress(string Host, int Port, string? TrustBundle = null);
