using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Dns;
using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Bench.Simulation;

/// <summary>
/// The process that simulates Kubernetes and the etcd members for more clusters than a machine could run. The process needs its own network
/// and mount namespaces, where loopback is the only network device and every DNS name resolves to loopback.
/// </summary>
internal static class Simulator
{
    /// <summary>The command-line argument that starts this program as the simulator.</summary>
    public const string Command = "simulator";

    /// <summary>The line that the simulator prints after it has written its kubeconfig.</summary>
    public const string Ready = "ready";

    public static string KubeconfigIn(string folder) => Path.Combine(folder, "kubeconfig");

    /// <summary>Runs until the process is killed or one of its parts fails.</summary>
    public static async Task<int> RunAsync(string folder)
    {
        await IsolateAsync(folder);
        await using var api = await ApiServer.StartAsync(new() { HistoryLimit = 20_000, WatchBuffer = 500_000 }, CancellationToken.None);
        var members = new SimulatedMembers();
        await using var server = await MemberServer.StartAsync(members);
        var parts = Task.WhenAny(new SimulatedNodes(api.Store, members).RunAsync(), ResolveToLoopbackAsync());
        await api.WriteKubeconfigAsync(KubeconfigIn(folder), CancellationToken.None);
        Console.WriteLine(Ready);
        await await parts;
        return 1;
    }

    private static async Task IsolateAsync(string folder)
    {
        var resolver = Path.Combine(folder, "resolv.conf");
        await File.WriteAllTextAsync(resolver, "nameserver 127.0.0.1\n");

        // /etc/resolv.conf is often a symbolic link into /run, and the target of a mount must exist.
        const string Script = """
            mount -t tmpfs tmpfs /run
            target=$(realpath -m /etc/resolv.conf)
            [ -e "$target" ] || install -D /dev/null "$target"
            mount --bind "$1" "$target"
            PATH=$PATH:/usr/sbin:/sbin ip link set lo up
            """;
        await HostProgram.RunAsync("sh", ["-ec", Script, "sh", resolver], CancellationToken.None);
    }

    private static async Task ResolveToLoopbackAsync()
    {
        using var socket = new UdpClient(new IPEndPoint(IPAddress.Loopback, DnsResponder.Port));
        while (true)
        {
            var received = await socket.ReceiveAsync();
            if (DnsQuery.Read(received.Buffer) is { IsMalformed: false } query)
            {
                var response = new DnsResponse(query, DnsCode.NoError)
                {
                    Addresses = query.Type == DnsType.Address ? [IPAddress.Loopback] : [],
                };
                await socket.SendAsync(response.ToDatagram(), received.RemoteEndPoint);
            }
        }
    }
}
