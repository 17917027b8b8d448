using System.CommandLine;
using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace GitOpsOperator.Sandbox.Cli;

/// <summary>
/// Writes to Valkey as two applications would. One keeps its connection until it breaks, and the other connects for each write. A client
/// library would hide errors and reconnections, which are what the tests examine.
/// </summary>
internal static class ValkeyWriteCommand
{
    public static Command Create()
    {
        var host = new Option<string>("--host") { Description = "Host name of the client Service", Required = true };
        var password = new Option<string>("--password") { Description = "Password of the default user", Required = true };
        var trust = new Option<string>("--cacert") { Description = "File with the trusted CAs. Selects TLS on port 6380" };
        var sentinel = new Option<int?>("--sentinel-port") { Description = "Ask the Sentinel at this port of the host for the primary" };
        var command = new Command(
            "valkey-write",
            "Add numbers to the set \"writes\" until interrupted. Prints the number, millisecond and server of each acknowledged write."
        )
        {
            host,
            password,
            trust,
            sentinel,
        };
        command.SetAction(
            (parsed, token) =>
                RunAsync(
                    parsed.GetRequiredValue(host),
                    parsed.GetRequiredValue(password),
                    parsed.GetValue(trust),
                    parsed.GetValue(sentinel),
                    token
                )
        );
        return command;
    }

    private static async Task RunAsync(
        string host,
        string password,
        string? trustFile,
        int? sentinelPort,
        CancellationToken cancellationToken
    )
    {
        var clock = Stopwatch.StartNew();
        var tls = trustFile is null ? null : CreateTlsOptions(host, trustFile);
        var connections = new Connection?[2];
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));

        // A plaintext writer and a TLS writer can share a server.
        for (var number = tls is null ? 0 : 1_000_000_000; await timer.WaitForNextTickAsync(cancellationToken); number++)
        {
            var connection = connections[number % 2] ??= new(host, tls, sentinelPort);
            var reply = await connection.SendAsync($"AUTH {password}\r\nSADD writes {number}\r\n");
            if (reply == ":1")
            {
                Console.WriteLine($"{number} {clock.ElapsedMilliseconds} {connection.Server}");
            }

            if (reply is null || number % 2 == 1)
            {
                connection.Dispose();
                connections[number % 2] = null;
            }
        }
    }

    private static SslClientAuthenticationOptions CreateTlsOptions(string host, string trustFile)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(trustFile);
        return new() { TargetHost = host, CertificateChainPolicy = policy };
    }

    private sealed class Connection(string host, SslClientAuthenticationOptions? tls, int? sentinelPort) : IDisposable
    {
        private readonly TcpClient _client = new() { NoDelay = true };
        private Stream? _stream;

        public string Server => $"{_client.Client.RemoteEndPoint}";

        /// <returns>The reply to the second command, or null if the connection has failed.</returns>
        public async Task<string?> SendAsync(string commands)
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
            try
            {
                if (_stream is null)
                {
                    var primary = sentinelPort is { } port ? await FindPrimaryAsync(port, timeout.Token) : host;
                    await _client.ConnectAsync(primary, tls is null ? 6379 : 6380, timeout.Token);
                    _stream = tls is null ? _client.GetStream() : new SslStream(_client.GetStream());
                    await (_stream is SslStream encrypted ? encrypted.AuthenticateAsClientAsync(tls!, timeout.Token) : Task.CompletedTask);
                }

                await _stream.WriteAsync(Encoding.UTF8.GetBytes(commands), timeout.Token);
                using var reader = new StreamReader(_stream, leaveOpen: true);
                await reader.ReadLineAsync(timeout.Token);
                return await reader.ReadLineAsync(timeout.Token);
            }
            catch (Exception error)
                when (error
                        is IOException
                            or SocketException
                            or OperationCanceledException
                            or AuthenticationException
                            or InvalidOperationException
                )
            {
                return null;
            }
        }

        private async Task<string> FindPrimaryAsync(int port, CancellationToken cancellationToken)
        {
            using var sentinel = new TcpClient { NoDelay = true };
            await sentinel.ConnectAsync(host, port, cancellationToken);
            await sentinel.GetStream().WriteAsync("SENTINEL GET-MASTER-ADDR-BY-NAME main\r\n"u8.ToArray(), cancellationToken);

            // The lengths of the array and of the address come first.
            using var reader = new StreamReader(sentinel.GetStream());
            await reader.ReadLineAsync(cancellationToken);
            await reader.ReadLineAsync(cancellationToken);
            return await reader.ReadLineAsync(cancellationToken) ?? throw new IOException("Sentinel has closed the connection");
        }

        public void Dispose()
        {
            _stream?.Dispose();
            _client.Dispose();
        }
    }
}
