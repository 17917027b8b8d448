using System.Net;
using System.Net.Sockets;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Kubelets;

public sealed record KubeletAddress(string Ip, string Node, string NodeUid)
{
    public bool IsV6 => IPAddress.Parse(Ip).AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>
    /// Returns the addresses of the nodes, sorted by node name. Internal IPs are preferred over external IPs. Two nodes can have the same
    /// address after a machine is recreated. In that case, the address is assigned to the node that still reports its status.
    /// </summary>
    /// <returns>The addresses, and the names of the nodes that have no address.</returns>
    public static (ImmutableArray<KubeletAddress> Addresses, ImmutableArray<string> Without) FromNodes(IEnumerable<V1Node> nodes)
    {
        var nodeEntries = nodes
            .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .Select(node => (Node: node, Addresses: ListAddresses(node)))
            .ToArray();
        var addresses =
            from entry in nodeEntries
            from ip in entry.Addresses
            group entry.Node by ip into sameIp
            let owner = sameIp.OrderByDescending(ReportsStatus).First()
            select new KubeletAddress(sameIp.Key, owner.Metadata.Name, owner.Metadata.Uid);
        var nodesWithoutAddress = nodeEntries.Where(entry => entry.Addresses.Length == 0).Select(entry => entry.Node.Metadata.Name);
        return ([.. addresses], [.. nodesWithoutAddress]);
    }

    private static bool ReportsStatus(V1Node node) =>
        node.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: not "Unknown" }) == true;

    private static string[] ListAddresses(V1Node node)
    {
        var byType = (node.Status?.Addresses ?? [])
            .Where(address => IPAddress.TryParse(address.Address, out _))
            .ToLookup(address => address.Type);
        return [.. (byType.Contains("InternalIP") ? byType["InternalIP"] : byType["ExternalIP"]).Select(address => address.Address)];
    }
}
