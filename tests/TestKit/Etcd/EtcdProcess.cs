using System.Diagnostics;
using System.Runtime.InteropServices;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.TestKit.Etcd;

/// <summary>
/// A real etcd process that listens on the loopback interface. Disposing the instance kills the process and deletes its data folder.
/// </summary>
public sealed class EtcdProcess : IAsyncDisposable
{
    private const int Stop = 19;
    private const int Continue = 18;

    private readonly StringBuilder _log = new();
    private readonly string _version;
    private Process? _process;

    public EtcdProcess(string version, string name, string? advertisedPeerUrl = null)
    {
        _version = version;
        Name = name;
        PeerUrl = $"http://127.0.0.1:{LoopbackPorts.Free()}";
        ClientPort = LoopbackPorts.Free();
        MetricsPort = LoopbackPorts.Free();
        AdvertisedPeerUrl = advertisedPeerUrl ?? PeerUrl;
    }

    public string Name { get; }

    /// <summary>The temporary folder that contains the data directory.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("etcd-test-").FullName;

    public int ProcessId => _process!.Id;

    public string PeerUrl { get; }

    public string AdvertisedPeerUrl { get; }

    public int ClientPort { get; }

    public int MetricsPort { get; }

    /// <summary>
    /// The member's certificate, the certificate that <see cref="Connect"/> presents, and the CA. If set, clients need a certificate.
    /// </summary>
    public (KeyPair Member, KeyPair Client, string Trust)? Tls { get; init; }

    public string ClientUrl => $"{(Tls is null ? "http" : "https")}://127.0.0.1:{ClientPort}";

    public string Log
    {
        get
        {
            lock (_log)
            {
                return _log.ToString();
            }
        }
    }

    public void Start(string state, string initialCluster, params string[] flags)
    {
        var start = new ProcessStartInfo(EtcdBinaries.Find(_version))
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            ArgumentList =
            {
                $"--name={Name}",
                $"--data-dir={Folder}/data",
                $"--listen-peer-urls={PeerUrl}",
                $"--listen-client-urls={ClientUrl}",
                $"--listen-metrics-urls=http://127.0.0.1:{MetricsPort}",
                $"--initial-advertise-peer-urls={AdvertisedPeerUrl}",
                $"--advertise-client-urls={ClientUrl}",
                $"--initial-cluster={initialCluster}",
                $"--initial-cluster-state={state}",
                "--initial-cluster-token=test",
                "--logger=zap",
            },
        };
        if (Tls is var (member, _, trust))
        {
            start.ArgumentList.Add("--client-cert-auth=true");
            foreach (var (flag, pem) in new[] { ("cert-file", member.Certificate), ("key-file", member.Key), ("trusted-ca-file", trust) })
            {
                File.WriteAllText($"{Folder}/{flag}", pem);
                start.ArgumentList.Add($"--{flag}={Folder}/{flag}");
            }
        }

        foreach (var flag in flags)
        {
            start.ArgumentList.Add(flag);
        }

        _process = Process.Start(start) ?? throw new InvalidOperationException($"{start.FileName} did not start");
        _process.OutputDataReceived += Append;
        _process.ErrorDataReceived += Append;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Starts a cluster with the given number of members and waits until every member is ready.</summary>
    public static async Task<EtcdProcess[]> StartClusterAsync(string version, int size, CancellationToken cancellationToken)
    {
        var members = Enumerable.Range(0, size).Select(index => new EtcdProcess(version, $"m{index}")).ToArray();
        var initial = string.Join(',', members.Select(member => $"{member.Name}={member.AdvertisedPeerUrl}"));
        foreach (var member in members)
        {
            member.Start("new", initial);
        }

        foreach (var member in members)
        {
            await member.WaitReadyAsync(cancellationToken);
        }

        return members;
    }

    /// <param name="deadline">The timeout for each call. If null, the timeout is long enough for a slow but healthy member.</param>
    public EtcdEndpoint Connect(TimeSpan? deadline = null) =>
        new(
            ClientUrl,
            deadline ?? TimeSpan.FromSeconds(30),
            TimeProvider.System,
            identity: Tls is var (_, client, trust) ? new EtcdIdentity(client, trust) : null
        );

    /// <summary>Waits until the member serves a linearizable read.</summary>
    public async Task WaitReadyAsync(CancellationToken cancellationToken)
    {
        using var endpoint = Connect(TimeSpan.FromSeconds(2));
        await Eventually.SucceedsAsync(() => endpoint.ReadLinearizablyAsync(cancellationToken), () => Log, cancellationToken);
    }

    /// <summary>
    /// Suspends the process and waits until all of its threads have stopped, because the signal is delivered asynchronously.
    /// </summary>
    public async Task SuspendAsync(CancellationToken cancellationToken)
    {
        Signal(Stop);
        await Eventually.TrueAsync(
            () => Directory.EnumerateDirectories($"/proc/{_process!.Id}/task").All(IsStopped),
            $"etcd {Name} is stopped",
            cancellationToken
        );

        // The format is "ID (NAME) STATE …", and NAME can contain any character.
        static bool IsStopped(string thread) => File.ReadAllText($"{thread}/stat").Split(") ")[^1].StartsWith('T');
    }

    public void Resume() => Signal(Continue);

    public async Task<int> WaitExitAsync(CancellationToken cancellationToken)
    {
        await _process!.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    /// <summary>Kills the process. Call <see cref="Start"/> to restart it with the same data.</summary>
    public async Task KillAsync()
    {
        if (_process is { HasExited: false } running)
        {
            running.Kill();
            await running.WaitForExitAsync(CancellationToken.None);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process?.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private void Append(object sender, DataReceivedEventArgs e)
    {
        lock (_log)
        {
            _log.AppendLine(e.Data);
        }
    }

    private void Signal(int signal)
    {
        if (Kill(_process!.Id, signal) != 0)
        {
            throw new InvalidOperationException($"Signal {signal} could not be sent to etcd {Name}");
        }
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Kill(int pid, int signal);
}
