using System.Text;

namespace GitOpsOperator.Domains.Valkey.Live.Access;

/// <summary>Authenticates a new connection, and checks that the server accepts commands.</summary>
internal static class ServerProbe
{
    private const int MaxReplyLength = 2048;

    private static readonly string[] Ping = ["PING"];

    /// <exception cref="IOException">The server runs a script, has no free connection, or has closed the connection.</exception>
    public static async Task EnsureServerAcceptsClientsAsync(
        Stream stream,
        string? user,
        string? password,
        CancellationToken cancellationToken
    )
    {
        // A server reports a running script only to a client that has authenticated.
        string[][] commands = password is null
            ? [Ping]
            :
            [
                ["AUTH", user ?? "default", password],
                Ping,
            ];
        await stream.WriteAsync(Encoding.UTF8.GetBytes(string.Concat(commands.Select(EncodeCommand))), cancellationToken);
        await stream.FlushAsync(cancellationToken);
        foreach (var _ in commands)
        {
            // Other errors, such as LOADING, do not prevent the operator's queries.
            var reply = new ErrorReply((await ReadLineAsync(stream, cancellationToken)).TrimStart('-'));
            if (reply.AffectsAllClients)
            {
                throw new ErrorReplyException($"{reply}", reply);
            }

            if (reply.IsProtectedMode)
            {
                throw new ErrorReplyException("the server runs in protected mode, so it accepts only local clients", reply);
            }

            if (reply.Text.Split(' ')[0] is "NOAUTH" or "WRONGPASS")
            {
                throw new PasswordException(password is null ? "the server requires a password" : "the server rejects the password");
            }
        }
    }

    public static string EncodeCommand(string[] command) =>
        $"*{command.Length}\r\n" + string.Concat(command.Select(word => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n"));

    /// <summary>Reads without a buffer, so that another reader can use the stream next.</summary>
    public static async Task<string> ReadLineAsync(Stream stream, CancellationToken cancellationToken)
    {
        var line = new byte[MaxReplyLength];
        for (var length = 0; length < line.Length; length++)
        {
            if (await stream.ReadAsync(line.AsMemory(length, 1), cancellationToken) == 0)
            {
                throw new IOException("the server has closed the connection");
            }

            if (line[length] == '\n')
            {
                return Encoding.UTF8.GetString(line, 0, length).TrimEnd('\r', '.');
            }
        }

        throw new IOException("the server does not use the Valkey protocol");
    }
}
