using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Reconcile.Connecting;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace GitOpsOperator.Domains.Valkey.Live.Access;

/// <summary>One TCP connection to a server. It never reconnects, so all its commands reach the process that was identified on it.</summary>
internal sealed class ServerConnection(ConnectionMultiplexer multiplexer, Stream stream) : IDisposable
{
    private const int TimeoutMilliseconds = 10_000;
    private const string ConnectionError = "cannot connect to the server";

    /// <summary>
    /// Disables the library's second connection, its discovery of servers, and the SELECT that it inserts after FAILOVER.
    /// </summary>
    private static readonly CommandMap Commands = CommandMap.Create(
        ["SUBSCRIBE", "CLUSTER", "SENTINEL", "HELLO", "SET", "SELECT"],
        available: false
    );

    /// <exception cref="IOException">The server is unreachable or rejects the password.</exception>
    public static async Task<ServerConnection> OpenAsync(
        PodConnections? connections,
        ServerAddress address,
        string? user,
        string? password,
        CancellationToken cancellationToken
    )
    {
        Stream? stream = await OpenStreamAsync(connections, address, user, password, cancellationToken);
        try
        {
            var options = CreateClientOptions(new(address.Host, address.Port), stream, user, password);
            var connection = new ServerConnection(await ConnectAsync(options, cancellationToken), stream);
            stream = null;
            return connection;
        }
        catch (RedisConnectionException error) when (error.FailureType == ConnectionFailureType.AuthenticationFailure)
        {
            throw new PasswordException("the server rejects the password", error);
        }
        catch (Exception error) when (error is RedisException or SocketException or TimeoutException)
        {
            throw new IOException(ConnectionError, error);
        }
        finally
        {
            stream?.Dispose();
        }
    }

    /// <summary>Opens an authenticated connection without the client library, which wakes up every second.</summary>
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
    public async Task<RedisResult> SendAsync(string[] command, CancellationToken cancellationToken)
    {
        try
        {
            var server = multiplexer.GetServer(multiplexer.GetEndPoints(configuredOnly: true)[0]);
            return await server.ExecuteAsync(command[0], [.. command.Skip(1)], CommandFlags.None).WaitAsync(cancellationToken);
        }
        catch (RedisConnectionException error) when (command is ["EXEC"] && error.FailureType == ConnectionFailureType.ProtocolFailure)
        {
            // The library treats an error among the replies as a protocol failure, and discards its text.
            throw new RejectedChangeException(error);
        }
        catch (RedisServerException error)
        {
            throw new ErrorReplyException($"{command[0]} failed: {error.Message}", new(error.Message));
        }
        catch (Exception error) when (error is RedisException or TimeoutException)
        {
            throw new IOException($"{command[0]} failed: no response", error);
        }
    }

    /// <summary>Sends commands as one transaction, so that a crash of the operator cannot separate them.</summary>
    public async Task SendTransactionAsync(string[][] commands, CancellationToken cancellationToken)
    {
        foreach (var command in commands.Prepend(["MULTI"]))
        {
            await SendAsync(command, cancellationToken);
        }

        await SendAsync(["EXEC"], cancellationToken);
    }

    public async Task<ServerInfo> ReadInfoAsync(CancellationToken cancellationToken) =>
        new($"{await SendAsync(["INFO"], cancellationToken)}");

    public void Dispose()
    {
        multiplexer.Close(allowCommandsToComplete: false);
        multiplexer.Dispose();
        stream.Dispose();
    }

    private static ConfigurationOptions CreateClientOptions(DnsEndPoint endpoint, Stream stream, string? user, string? password) =>
        new()
        {
            EndPoints = { endpoint },
            User = user,
            Password = password,
            Tunnel = new SingleStream(stream),
            AllowAdmin = true,
            AbortOnConnectFail = true,
            Ssl = false,
            ConnectRetry = 1,
            ConnectTimeout = TimeoutMilliseconds,
            AsyncTimeout = TimeoutMilliseconds,
            BacklogPolicy = BacklogPolicy.FailFast,
            Protocol = RedisProtocol.Resp2,
            CommandMap = Commands,
            ConfigurationChannel = "",
            TieBreaker = "",
            ConfigCheckSeconds = 0,
            IncludeDetailInExceptions = false,
        };

    private static async Task<ConnectionMultiplexer> ConnectAsync(ConfigurationOptions options, CancellationToken cancellationToken)
    {
        var connecting = ConnectionMultiplexer.ConnectAsync(options);
        try
        {
            return await connecting.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The library cannot cancel its handshake.
            _ = connecting.ContinueWith(
                task => task.Result.Dispose(),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnRanToCompletion,
                TaskScheduler.Default
            );
            throw;
        }
    }

    private sealed class SingleStream(Stream stream) : Tunnel
    {
        private Stream? _unclaimedStream = stream;

        public override ValueTask<EndPoint?> GetSocketConnectEndpointAsync(EndPoint endpoint, CancellationToken cancellationToken) =>
            default;

        public override ValueTask<Stream?> BeforeAuthenticateAsync(
            EndPoint endpoint,
            ConnectionType connectionType,
            Socket? socket,
            CancellationToken cancellationToken
        ) => new(Interlocked.Exchange(ref _unclaimedStream, null) ?? throw new IOException("the connection was closed"));
    }
}

/// <param name="TrustBundle">The CAs that may have signed the server's certificate, or null for a plaintext connection.</param>
internal sealed record ServerAddress(string Host, int Port, string? TrustBundle = null);
