using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// Simulates a typical application that writes to etcd continuously, and logs every response. It starts once the cluster responds, and
/// connects only through the client Service. After a failure, it resolves the Service's name again and reconnects.
/// </summary>
/// <param name="from">The source address for connections, or null to let the operating system choose.</param>
/// <param name="certificates">The directory for <see cref="ClientCertificate.In"/>, or null to connect without TLS.</param>
public sealed class HistoryWriter(Uri service, string historyPath, TimeProvider time, IPAddress? from = null, string? certificates = null)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LeastRegisterPause = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LeastLeasePause = TimeSpan.FromMilliseconds(250);

    // On an idle watch, only a ping can detect a dead connection. etcd disconnects clients that ping more often than every 5 seconds.
    private static readonly TimeSpan PingAfter = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(2);

    private const int RegisterClients = 3;
    private const int LeaseHolders = 2;

    /// <summary>
    /// Runs <paramref name="connections"/> concurrent writers. Also runs a watcher for their puts, and several clients that use shared
    /// keys or hold leases.
    /// </summary>
    /// <param name="pause">
    /// The delay between puts on one connection, and the minimum delay between a client's operations on shared keys.
    /// </param>
    /// <exception cref="InvalidDataException">A read did not find an acknowledged write.</exception>
    public async Task RunAsync(int connections, TimeSpan pause, CancellationToken cancellationToken)
    {
        var revision = await WaitForResponseAsync(cancellationToken);
        using var puts = new PutLog(historyPath);
        using var registers = new AppendedLines(RegisterHistory.PathBeside(historyPath));
        using var watches = new AppendedLines(WatchHistory.PathBeside(historyPath));
        using var leases = new AppendedLines(LeaseHistory.PathBeside(historyPath));

        // Use different client numbers each time the program starts.
        var number = (int)(Stopwatch.GetTimestamp() % 100_000) * RegisterClients;
        var watcher = new PutWatcher(watches, revision + 1);
        watches.Append(new WatchEvent(WatchEventKind.Begun, revision + 1));
        var leasePause = pause / 2 > LeastLeasePause ? pause / 2 : LeastLeasePause;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] clients =
        [
            .. Enumerable.Range(0, connections).Select(_ => CallAsync(channel => PutAsync(puts, channel), pause, over.Token)),
            .. Enumerable
                .Range(number, RegisterClients)
                .Select(index => new RegisterClient(registers, index, DeadlineFromNow, time))
                .Select(register => CallAsync(register.CallAsync, pause > LeastRegisterPause ? pause : LeastRegisterPause, over.Token)),
            .. Enumerable
                .Range(number, LeaseHolders)
                .Select(index => new LeaseHolder(leases, index, time))
                .Select(holder => CallAsync(holder.CallAsync, leasePause, over.Token)),
            CallAsync(channel => WatchAsync(watcher, channel, over.Token), TimeSpan.Zero, over.Token),
        ];

        // A client exits early only if it detects a consistency violation. In that case, stop all other clients too.
        await Task.WhenAny(clients);
        await over.CancelAsync();
        await Task.WhenAll(clients);
    }

    /// <summary>
    /// Returns whether a gRPC stream failed because of its server or connection. If the connection closes during a write, gRPC passes on
    /// the transport's exception instead of throwing <see cref="RpcException"/>.
    /// </summary>
    internal static bool IsStreamFailure(Exception failure) => failure is RpcException or IOException or HttpRequestException;

    /// <summary>Waits until the cluster responds, and returns its current revision.</summary>
    private async Task<long> WaitForResponseAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            using var channel = await ConnectAsync(cancellationToken);
            try
            {
                var response = await new KV.KVClient(channel).RangeAsync(
                    new() { Key = ByteString.CopyFromUtf8(PutHistory.KeyPrefix) },
                    deadline: DeadlineFromNow(),
                    cancellationToken: cancellationToken
                );
                return response.Header.Revision;
            }
            catch (RpcException) when (!cancellationToken.IsCancellationRequested)
            {
                // The cluster does not exist yet, or it has no leader yet.
                await Task.Delay(PauseAfterFailure, time, cancellationToken);
            }
        }
    }

    /// <summary>Creates a channel. Retries if the certificate files do not exist yet or are being replaced.</summary>
    private async Task<GrpcChannel> ConnectAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return Connect(service, from, certificates);
            }
            catch (Exception e) when (certificates is not null && e is IOException or CryptographicException or ArgumentException)
            {
                await Task.Delay(PauseAfterFailure, time, cancellationToken);
            }
        }
    }

    /// <summary>Repeats a call on one connection, and reconnects whenever the call returns false.</summary>
    private async Task CallAsync(Func<GrpcChannel, Task<bool>> call, TimeSpan pause, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            using var channel = await ConnectAsync(cancellationToken);
            try
            {
                while (await call(channel) && !cancellationToken.IsCancellationRequested)
                {
                    await Task.Delay(pause, time, cancellationToken);
                }

                await Task.Delay(PauseAfterFailure, time, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private static async Task<bool> WatchAsync(PutWatcher watcher, GrpcChannel channel, CancellationToken cancellationToken)
    {
        await watcher.WatchAsync(channel, cancellationToken);
        return false;
    }

    private async Task<bool> PutAsync(PutLog log, GrpcChannel channel)
    {
        var client = new KV.KVClient(channel);
        var number = log.TakeNumber();
        log.Append(new(number, Now(), PutOutcome.Sent));
        var put = new PutRequest
        {
            Key = ByteString.CopyFromUtf8(PutHistory.FormatKey(number)),
            Value = ByteString.CopyFromUtf8(PutHistory.FormatValue(number)),
        };
        try
        {
            var response = await client.PutAsync(put, deadline: DeadlineFromNow(), cancellationToken: CancellationToken.None);
            log.Append(new(number, Now(), PutOutcome.Ok, response.Header.Revision));
        }
        catch (RpcException failure)
        {
            log.Append(
                new(
                    number,
                    Now(),
                    IsRefusal(failure) ? PutOutcome.Error : PutOutcome.Unknown,
                    Detail: $"{failure.StatusCode}: {failure.Status.Detail}"
                )
            );
            return false;
        }

        return await ReadBackAsync(client, put);
    }

    private async Task<bool> ReadBackAsync(KV.KVClient client, PutRequest put)
    {
        RangeResponse read;
        try
        {
            read = await client.RangeAsync(new() { Key = put.Key }, deadline: DeadlineFromNow(), cancellationToken: CancellationToken.None);
        }
        catch (RpcException)
        {
            // Reconnect. The put is already logged as acknowledged, so the final check will verify it.
            return false;
        }

        return read.Kvs.Count == 1 && read.Kvs[0].Value.Equals(put.Value)
            ? true
            : throw new InvalidDataException($"{put.Key.ToStringUtf8()} was acknowledged, but a linearizable read did not find it");
    }

    /// <summary>
    /// Checks whether a failure proves that the write did not happen. This is true only if etcd rejected the request before proposing it,
    /// or if the request was never sent.
    /// </summary>
    internal static bool IsRefusal(RpcException failure) =>
        failure.StatusCode
            is StatusCode.InvalidArgument
                or StatusCode.Unauthenticated
                or StatusCode.PermissionDenied
                or StatusCode.ResourceExhausted
        || failure.Status.DebugException
            is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError };

    private DateTime DeadlineFromNow() => time.GetUtcNow().UtcDateTime + Deadline;

    private long Now() => time.GetUtcNow().ToUnixTimeMilliseconds();

    internal static GrpcChannel Connect(Uri service, IPAddress? from = null, string? certificates = null)
    {
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = ConnectTimeout,
            UseProxy = false,
            KeepAlivePingDelay = PingAfter,
            KeepAlivePingTimeout = PingTimeout,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
        };
        if (certificates is not null)
        {
            handler.SslOptions = ClientCertificate.In(certificates);
        }

        if (from is not null)
        {
            handler.ConnectCallback = async (context, token) => await ConnectAsync(context.DnsEndPoint, from, token);
        }

        return GrpcChannel.ForAddress(service, new() { HttpHandler = handler, DisposeHttpClient = true });
    }

    /// <summary>Connects from the given source address. Like the default handler, it tries each resolved address in turn.</summary>
    private static async Task<Stream> ConnectAsync(DnsEndPoint service, IPAddress from, CancellationToken cancellationToken)
    {
        SocketException? last = null;
        foreach (var address in await System.Net.Dns.GetHostAddressesAsync(service.Host, from.AddressFamily, cancellationToken))
        {
            var socket = new Socket(from.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                socket.Bind(new IPEndPoint(from, 0));
                await socket.ConnectAsync(address, service.Port, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch (SocketException e)
            {
                last = e;
                socket.Dispose();
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }

        throw last ?? new SocketException((int)SocketError.HostNotFound);
    }
}
