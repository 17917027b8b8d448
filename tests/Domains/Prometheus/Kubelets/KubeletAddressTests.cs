using System.Globalization;
using GitOpsOperator.Domains.Prometheus.Kubelets;

namespace GitOpsOperator.Domains.Prometheus.Tests.Kubelets;

/// <summary>Tests how each node's address is chosen and assigned to an EndpointSlice.</summary>
public sealed class KubeletAddressTests
{
    [Fact]
    public void Internal_IP_is_preferred_and_nodes_without_an_address_are_listed()
    {
        var (addresses, without) = KubeletAddress.FromNodes([
            Node("c", "True", ("ExternalIP", "198.51.100.3"), ("Hostname", "c")),
            Node("b", "True", ("ExternalIP", "198.51.100.2"), ("InternalIP", "10.0.0.2"), ("InternalIP", "fd00::2")),
            Node("a", "True", ("Hostname", "a"), ("InternalIP", "nowhere")),
        ]);

        Assert.Equal(["10.0.0.2", "fd00::2", "198.51.100.3"], addresses.Select(address => address.Ip));
        Assert.Equal(["a"], without);
    }

    /// <summary>A machine was recreated under a new name, and its old Node object was never deleted.</summary>
    [Fact]
    public void Unresponsive_node_is_dropped_only_if_a_reporting_node_shares_its_address()
    {
        var (addresses, _) = KubeletAddress.FromNodes([
            Node("a", "Unknown", ("InternalIP", "10.0.0.1")),
            Node("b", "False", ("InternalIP", "10.0.0.1")),
            Node("c", "Unknown", ("InternalIP", "10.0.0.3")),
        ]);

        Assert.Equal(["b", "c"], addresses.Select(address => address.Node));
    }

    [Fact]
    public void Nodes_keep_their_EndpointSlice_and_slices_respect_the_size_limit()
    {
        var service = KubeletRendering.RenderService(new("kube-system", "kubelet"));
        var addresses = Enumerable.Range(0, 1100).Select(index => Address(index)).Append(new("fd00::1", "six", "uid")).ToArray();

        var before = KubeletRendering.RenderSlices(service, [.. addresses], []);
        var after = KubeletRendering.RenderSlices(service, [.. addresses[100..], Address(2000)], before);

        Assert.Equal(
            ["kubelet-ipv4-0 512", "kubelet-ipv4-1 512", "kubelet-ipv4-2 76", "kubelet-ipv6-0 1"],
            before.Select(slice => $"{slice.Metadata.Name} {slice.Endpoints.Count}")
        );
        Assert.Equal(
            ["kubelet-ipv4-0 413", "kubelet-ipv4-1 512", "kubelet-ipv4-2 76", "kubelet-ipv6-0 1"],
            after.Select(slice => $"{slice.Metadata.Name} {slice.Endpoints.Count}")
        );
    }

    private static KubeletAddress Address(int index) =>
        new(string.Create(CultureInfo.InvariantCulture, $"10.0.{index / 256}.{index % 256}"), $"node-{index:0000}", "uid");

    private static V1Node Node(string name, string ready, params (string Type, string Address)[] addresses) =>
        new()
        {
            Metadata = new() { Name = name, Uid = name },
            Status = new()
            {
                Addresses = [.. addresses.Select(address => new V1NodeAddress { Type = address.Type, Address = address.Address })],
                Conditions = [new() { Type = "Ready", Status = ready }],
            },
        };
}
