using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Kubelets;

/// <summary>
/// Renders the objects that let Prometheus discover kubelets. A Service selector cannot match kubelets, because they are not pods. The
/// labels and ports are the same as in prometheus-operator, because the kube-prometheus ServiceMonitor depends on them. This class has no
/// side effects.
/// </summary>
public static class KubeletRendering
{
    /// <summary>The maximum number of endpoints in a slice, as in prometheus-operator. Kubernetes allows 1,000.</summary>
    private const int MaxInSlice = 512;

    /// <summary>Selects every Service that the kubelet monitors of kube-prometheus and kube-prometheus-stack can select.</summary>
    public const string ServiceSelector = $"{ObjectLabels.Application}=kubelet";

    private const string ServiceLabel = "kubernetes.io/service-name";
    private const string ManagerLabel = "endpointslice.kubernetes.io/managed-by";

    private static readonly ImmutableArray<(string Name, int Port)> Ports =
    [
        ("https-metrics", 10250),
        ("cadvisor", 4194),
        ("http-metrics", 10255),
    ];

    public static string GetSliceSelector(ObjectKey service) => $"{ServiceLabel}={service.Name}";

    public static V1Service RenderService(ObjectKey service) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Service",
            Metadata = CreateMetadata(service, service.Name),
            Spec = new()
            {
                Type = "ClusterIP",
                ClusterIP = "None",
                Ports = [.. Ports.Select(port => new V1ServicePort { Name = port.Name, Port = port.Port })],
            },
        };

    /// <summary>Renders the Endpoints object for Prometheus instances that use the <c>endpoints</c> discovery role.</summary>
    public static V1Endpoints RenderEndpoints(ObjectKey service, ImmutableArray<KubeletAddress> addresses)
    {
        var metadata = CreateMetadata(service, service.Name);

        // Without this label, Kubernetes would mirror the Endpoints into duplicate EndpointSlices.
        metadata.Labels["endpointslice.kubernetes.io/skip-mirror"] = "true";
        return new()
        {
            ApiVersion = "v1",
            Kind = "Endpoints",
            Metadata = metadata,
            Subsets =
            [
                new()
                {
                    Addresses =
                    [
                        .. addresses.Select(address => new V1EndpointAddress
                        {
                            Ip = address.Ip,
                            NodeName = address.Node,
                            TargetRef = CreateNodeReference(address),
                        }),
                    ],
                    Ports = [.. Ports.Select(port => new Corev1EndpointPort { Name = port.Name, Port = port.Port })],
                },
            ],
        };
    }

    /// <summary>
    /// Renders the EndpointSlices for Prometheus instances that use the <c>endpointslice</c> discovery role. Each node remains in its
    /// current slice, to minimize the number of slices that must be updated.
    /// </summary>
    public static ImmutableArray<V1EndpointSlice> RenderSlices(
        V1Service service,
        ImmutableArray<KubeletAddress> addresses,
        IEnumerable<V1EndpointSlice> liveSlices
    )
    {
        var slices = new List<V1EndpointSlice>();
        foreach (var (sliceName, sliceAddresses) in AssignAddressesToSlices(service, addresses, liveSlices))
        {
            slices.Add(RenderSlice(service, sliceName, [.. sliceAddresses.OrderBy(address => address.Node, StringComparer.Ordinal)]));
        }

        return [.. slices];
    }

    private static SortedDictionary<string, List<KubeletAddress>> AssignAddressesToSlices(
        V1Service service,
        ImmutableArray<KubeletAddress> addresses,
        IEnumerable<V1EndpointSlice> liveSlices
    )
    {
        var liveSliceNamesByIp = liveSlices
            .SelectMany(ListIps, (slice, ip) => (Ip: ip, SliceName: slice.Metadata.Name))
            .ToLookup(endpoint => endpoint.Ip, endpoint => endpoint.SliceName);
        var existingAddressesFirst = addresses.OrderByDescending(address => liveSliceNamesByIp.Contains(address.Ip));

        var addressesBySliceName = new SortedDictionary<string, List<KubeletAddress>>(StringComparer.Ordinal);
        foreach (var address in existingAddressesFirst)
        {
            var ipFamily = address.IsV6 ? "ipv6" : "ipv4";
            var prefix = $"{service.Metadata.Name}-{ipFamily}-";
            var currentNames = liveSliceNamesByIp[address.Ip].Where(name => name.StartsWith(prefix, StringComparison.Ordinal));
            var possibleNames = Enumerable.Range(0, addresses.Length).Select(index => $"{prefix}{index}");
            var sliceName = currentNames.Concat(possibleNames).First(name => HasCapacity(addressesBySliceName.GetValueOrDefault(name)));
            addressesBySliceName.TryAdd(sliceName, []);
            addressesBySliceName[sliceName].Add(address);
        }

        return addressesBySliceName;
    }

    private static IEnumerable<string> ListIps(V1EndpointSlice slice) => (slice.Endpoints ?? []).SelectMany(endpoint => endpoint.Addresses);

    private static bool HasCapacity(List<KubeletAddress>? sliceAddresses) => sliceAddresses is null || sliceAddresses.Count < MaxInSlice;

    /// <summary>
    /// Returns true if this operator or prometheus-operator manages the EndpointSlice. Such a slice can be replaced, because the newly
    /// rendered slices cover all nodes.
    /// </summary>
    public static bool IsReplaceable(V1EndpointSlice slice) =>
        slice.GetLabel(ManagerLabel) is ObjectLabels.FieldManager or "prometheus-operator";

    private static V1EndpointSlice RenderSlice(V1Service service, string name, ImmutableArray<KubeletAddress> addresses)
    {
        var metadata = CreateMetadata(ObjectKey.From(service), name);
        metadata.Labels[ServiceLabel] = service.Metadata.Name;
        metadata.Labels[ManagerLabel] = ObjectLabels.FieldManager;
        metadata.OwnerReferences =
        [
            new()
            {
                ApiVersion = "v1",
                Kind = "Service",
                Name = service.Metadata.Name,
                Uid = service.Metadata.Uid,
            },
        ];
        return new()
        {
            ApiVersion = "discovery.k8s.io/v1",
            Kind = "EndpointSlice",
            Metadata = metadata,
            AddressType = GetAddressType(addresses[0]),
            Endpoints =
            [
                .. addresses.Select(address => new V1Endpoint
                {
                    Addresses = [address.Ip],
                    Conditions = new() { Ready = true },
                    NodeName = address.Node,
                    TargetRef = CreateNodeReference(address),
                }),
            ],
            Ports = [.. Ports.Select(port => new Discoveryv1EndpointPort { Name = port.Name, Port = port.Port })],
        };
    }

    private static string GetAddressType(KubeletAddress address) => address.IsV6 ? "IPv6" : "IPv4";

    private static V1ObjectReference CreateNodeReference(KubeletAddress address) =>
        new()
        {
            Kind = "Node",
            Name = address.Node,
            Uid = address.NodeUid,
        };

    private static V1ObjectMeta CreateMetadata(ObjectKey service, string name) =>
        new()
        {
            Name = name,
            NamespaceProperty = service.Namespace,
            Labels = new Dictionary<string, string>
            {
                ["k8s-app"] = "kubelet",
                [ObjectLabels.Application] = "kubelet",
                [ObjectLabels.ManagedBy] = ObjectLabels.FieldManager,
            },
        };
}
