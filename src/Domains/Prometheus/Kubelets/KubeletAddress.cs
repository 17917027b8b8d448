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
        var nodeIps = new List<(V1Node Node, string Ip)>();
        var nodeNamesWithoutAddress = new List<string>();
        foreach (var node in nodes.OrderBy(node => node.Metadata.Name, StringComparer.Ordinal))
        {
            var ips = ListAddresses(node);
            nodeIps.AddRange(ips.Select(ip => (node, ip)));
            if (ips.Length == 0)
            {
                nodeNamesWithoutAddress.Add(node.Metadata.Name);
            }
        }

        var addresses = new List<KubeletAddress>();
        foreach (var nodesWithSameIp in nodeIps.GroupBy(nodeIp => nodeIp.Ip, nodeIp => nodeIp.Node))
        {
            var owner = nodesWithSameIp.OrderByDescending(ReportsStatus).First();
            addresses.Add(new(nodesWithSameIp.Key, owner.Metadata.Name, owner.Metadata.Uid));
        }

        return ([.. addresses], [.. nodeNamesWithoutAddress]);
    }

    private static bool ReportsStatus(V1Node node) =>
        node.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: not "Unknown" }) == true;

    private static string[] ListAddresses(V1Node node)
    {
        var addressesByType = (node.Status?.Addresses ?? [])
            .Where(address => IPAddress.TryParse(address.Address, out _))
            .ToLookup(address => address.Type);
        var preferredType = addressesByType.Contains("InternalIP") ? "InternalIP" : "ExternalIP";
        return [.. addressesByType[preferredType].Select(address => address.Address)];
    }
}
