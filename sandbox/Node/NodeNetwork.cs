using System.Globalization;
using System.Net;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>A pod's network namespace and IP address.</summary>
/// <param name="Namespace">The name of the network namespace under /run/netns.</param>
internal sealed record PodAddress(string Namespace, IPAddress Address)
{
    public string NamespacePath => $"/run/netns/{Namespace}";
}

/// <summary>The destinations that a partition blocks.</summary>
/// <param name="Port">The TCP port to block, or null to block all traffic to the addresses.</param>
internal sealed record PartitionTarget(IPNetwork Addresses, int? Port)
{
    /// <summary>The target as a selector for <c>ip rule</c>.</summary>
    public string Selector =>
        string.Create(CultureInfo.InvariantCulture, $"to {Addresses}{(Port is { } port ? $" ipproto tcp dport {port}" : "")}");

    /// <summary>
    /// Parses <c>ADDRESS</c> or <c>ADDRESS/PREFIX</c> with an optional <c>:PORT</c>. Only IPv4 is supported. Returns null if the text is
    /// invalid.
    /// </summary>
    public static PartitionTarget? Parse(string text)
    {
        var parts = text.Split(':');
        int? port =
            parts.Length > 1 && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var parsed) ? parsed : null;
        return
            parts.Length is 1 or 2
            && (parts.Length == 1 || port is not null)
            && IPNetwork.TryParse(parts[0].Contains('/', StringComparison.Ordinal) ? parts[0] : parts[0] + "/32", out var addresses)
            ? new(addresses, port)
            : null;
    }
}

/// <summary>Manages the bridge that connects the pods, and each pod's network namespace and address.</summary>
internal sealed class NodeNetwork(NodeOptions options)
{
    // The nodes use the lowest addresses. Pod addresses are allocated round-robin, so that a stale DNS result does not lead to a new pod.
    private const int FirstHost = 10;
    private const int HostCount = 60_000;

    // No interface may have NowhereMac, because it would receive the packets that a partition drops.
    private const string BridgeMac = "02:00:00:00:00:01";
    private const string NowhereMac = "02:00:00:00:ff:fe";
    private const string Nowhere = "10.128.255.254";
    private const int CutTable = 100;

    private readonly Lock _gate = new();
    private readonly HashSet<int> _used = [];
    private int _last = FirstHost - 1;

    /// <summary>
    /// Creates the bridge in the sandbox's network namespace. Without a MAC address of its own, it would borrow that of a pod's port. When
    /// that pod stops, the other pods would lose DNS until their ARP entries expire.
    /// </summary>
    public async Task CreateBridgeAsync(CancellationToken cancellationToken) =>
        await HostProgram.RunAsync(
            "ip",
            ["-batch", "-"],
            cancellationToken,
            $"""
            link set lo up
            link add {options.Bridge} address {BridgeMac} type bridge forward_delay 0
            {string.Join(
                '\n',
                NodeOptions.Names.Select(name =>
                    $"addr add {(options with { Name = name }).HostAddress}/{options.PrefixLength} dev {options.Bridge}"
                )
            )}
            link set {options.Bridge} up

            """
        );

    public async Task<PodAddress> AddAsync(CancellationToken cancellationToken)
    {
        int host;
        lock (_gate)
        {
            do
            {
                _last = _last >= HostCount ? FirstHost : _last + 1;
            } while (!_used.Add(_last));
            host = _last;
        }

        var location = new PodAddress($"pod{host.ToString(CultureInfo.InvariantCulture)}", GetAddress(host));
        await HostProgram.RunAsync(
            "ip",
            ["-batch", "-"],
            cancellationToken,
            $"""
            netns add {location.Namespace}
            link add v{location.Namespace} type veth peer name eth0 netns {location.Namespace}
            link set v{location.Namespace} master {options.Bridge} up

            """
        );
        await HostProgram.RunAsync(
            "ip",
            ["-netns", location.Namespace, "-batch", "-"],
            cancellationToken,
            $"""
            link set lo up
            addr add {location.Address}/{options.PrefixLength} dev eth0
            link set eth0 up

            """
        );
        return location;
    }

    /// <summary>Disables the pod's bridge port. Packets are dropped in both directions, and no connection is reset.</summary>
    public static Task PartitionAsync(PodAddress location, CancellationToken cancellationToken) =>
        HostProgram.RunAsync("ip", ["link", "set", $"v{location.Namespace}", "down"], cancellationToken);

    /// <summary>Reverses <see cref="PartitionAsync"/>.</summary>
    public static Task HealAsync(PodAddress location, CancellationToken cancellationToken) =>
        HostProgram.RunAsync("ip", ["link", "set", $"v{location.Namespace}", "up"], cancellationToken);

    /// <summary>
    /// Drops the pod's packets to a target by routing them to a neighbor that does not exist. Blocking outgoing packets is enough to stall
    /// TCP, and no connection is reset.
    /// </summary>
    public static Task PartitionFromAsync(PodAddress location, PartitionTarget target, CancellationToken cancellationToken) =>
        HostProgram.RunAsync(
            "ip",
            ["-netns", location.Namespace, "-batch", "-"],
            cancellationToken,
            $"""
            neigh replace {Nowhere} lladdr {NowhereMac} dev eth0 nud permanent
            route replace default via {Nowhere} dev eth0 onlink table {CutTable}
            rule add {target.Selector} lookup {CutTable}

            """
        );

    /// <summary>Reverses <see cref="PartitionFromAsync"/>.</summary>
    public static Task HealFromAsync(PodAddress location, PartitionTarget target, CancellationToken cancellationToken) =>
        HostProgram.RunAsync(
            "ip",
            ["-netns", location.Namespace, "-batch", "-"],
            cancellationToken,
            $"rule del {target.Selector} lookup {CutTable}\n"
        );

    /// <summary>
    /// Drops all packets that the pod sends, including TCP resets. The address still responds to ARP, so clients time out instead of
    /// failing immediately.
    /// </summary>
    public static async Task DropTrafficAsync(PodAddress location, CancellationToken cancellationToken)
    {
        await PartitionFromAsync(location, new(new(IPAddress.Any, 0), null), cancellationToken);
        await HealAsync(location, cancellationToken);
    }

    /// <summary>Removes the pod from the network. Deleting the namespace also deletes its veth pair.</summary>
    public async Task RemoveAsync(PodAddress location, CancellationToken cancellationToken)
    {
        await HostProgram.RunAsync("ip", ["netns", "delete", location.Namespace], cancellationToken);
        lock (_gate)
        {
            var bytes = location.Address.GetAddressBytes();
            _used.Remove((bytes[2] << 8) | bytes[3]);
        }
    }

    private IPAddress GetAddress(int host)
    {
        var bytes = options.Address.GetAddressBytes();
        (bytes[2], bytes[3]) = ((byte)(host >> 8), (byte)host);
        return new IPAddress(bytes);
    }
}
