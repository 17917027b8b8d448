using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Sandbox.Git;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>Runs a Git server in a separate process, so that its resource use is not attributed to the operator.</summary>
internal sealed class GitServerProcess : IAsyncDisposable
{
    /// <summary>The command-line argument that starts this program as the Git server.</summary>
    public const string Command = "git-server";

    private readonly Process _process;

    private GitServerProcess(Process process, string httpUrl)
    {
        _process = process;
        HttpUrl = httpUrl;
    }

    public int Id => _process.Id;

    public string HttpUrl { get; }

    public static async Task<GitServerProcess> StartAsync(TestRepository repository)
    {
        var process = Process.Start(
            new ProcessStartInfo("dotnet", [typeof(GitServerProcess).Assembly.Location, Command, repository.Root])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
        return new(process, await ReadLineAsync(process));
    }

    /// <summary>Runs the server in the child process until its standard input is closed.</summary>
    public static async Task<int> RunAsync(string root)
    {
        var options = new GitHttpServerOptions { Root = root, RequestTimeout = TimeSpan.FromMinutes(20) };
        await using var http = await GitHttpServer.StartAsync(options, CancellationToken.None);
        using var relay = new CountingRelay(http.Address.Port);
        _ = relay.RunAsync();
        Console.WriteLine($"http://{relay.Address}/repo.git");
        while (await Task.Run(Console.ReadLine) is not null)
        {
            Console.WriteLine(relay.Bytes.ToString(CultureInfo.InvariantCulture));
        }

        return 0;
    }

    /// <summary>Returns the number of bytes transferred over HTTP so far, in both directions and including headers.</summary>
    public async Task<long> CountBytesAsync()
    {
        await _process.StandardInput.WriteLineAsync();
        return long.Parse(await ReadLineAsync(_process), CultureInfo.InvariantCulture);
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private static async Task<string> ReadLineAsync(Process process) =>
        await process.StandardOutput.ReadLineAsync()
        ?? throw new IOException("The benchmark's Git server exited unexpectedly. See its output above");

    private sealed class CountingRelay : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly int _target;
        private long _bytes;

        public CountingRelay(int target)
        {
            _target = target;
            _listener.Start();
        }

        public EndPoint Address => _listener.LocalEndpoint;

        public long Bytes => Interlocked.Read(ref _bytes);

        public async Task RunAsync()
        {
            while (true)
            {
                _ = RelayAsync(await _listener.AcceptTcpClientAsync());
            }
        }

        public void Dispose() => _listener.Dispose();

        private async Task RelayAsync(TcpClient accepted)
        {
            using var client = accepted;
            using var server = new TcpClient { NoDelay = true };
            client.NoDelay = true;
            await server.ConnectAsync(IPAddress.Loopback, _target);
            await Task.WhenAny(CopyAsync(client.GetStream(), server.GetStream()), CopyAsync(server.GetStream(), client.GetStream()));
        }

        private async Task CopyAsync(NetworkStream from, NetworkStream to)
        {
            var buffer = new byte[64 * 1024];
            while (await from.ReadAsync(buffer) is > 0 and var length)
            {
                Interlocked.Add(ref _bytes, length);
                await to.WriteAsync(buffer.AsMemory(0, length));
            }
        }
    }
}
