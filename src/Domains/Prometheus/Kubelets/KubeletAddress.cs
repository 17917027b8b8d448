using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Kubelets;

/// <summary>The address at which a node's kubelet is scraped.</summary>
/// <param name="NodeUid">Of the node's object.</param>
public sealed record KubeletAddress(string Ip, string Node, string NodeUid)
{
    public bool IsV6 => IPAddress.Parse(Ip).AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>
    /// The addresses of nodes, by the nodes' names: those inside the cluster, or else those outside. Of two nodes with one address, as
    /// where a machine was made anew, the one that still reports has it.
    /// </summary>
    /// <returns>Beside them the nodes that have none.</returns>
    public static (ImmutableArray<KubeletAddress> Addresses, ImmutableArray<string> Without) FromNodes(IEnumerable<V1Node> nodes)
    {
        var known = nodes
            .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .Select(node => (Node: node, Addresses: AddressesOf(node)))
            .ToArray();
        var addresses = known.SelectMany(entry =>
            entry.Addresses.Select(ip =>
                (
                    Address: new KubeletAddress(ip, entry.Node.Metadata.Name, entry.Node.Metadata.Uid),
                    Reports: entry.Node.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: not "Unknown" }) == true
                )
            )
        );
        return (
            [
                .. addresses
                    .GroupBy(entry => entry.Address.Ip)
                    .Select(same => same.OrderByDescending(entry => entry.Reports).First().Address),
            ],
            [.. known.Where(entry => entry.Addresses.Length == 0).Select(entry => entry.Node.Metadata.Name)]
        );
    }

    private static string[] AddressesOf(V1Node node)
    {
        var given = (node.Status?.Addresses ?? [])
            .Where(address => IPAddress.TryParse(address.Address, out _))
            .ToLookup(address => address.Type);
        return [.. (given.Contains("InternalIP") ? given["InternalIP"] : given["ExternalIP"]).Select(address => address.Address)];
    }
}
