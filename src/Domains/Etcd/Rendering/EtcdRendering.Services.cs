using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    /// <summary>Gives every member its DNS name, ready or not: a member must be found by its peers before it can become ready.</summary>
    public static V1Service PeerService(EtcdDesired desired) => WithHash(BarePeerService(desired));

    /// <summary>Renders the Service for clients. It selects voters only, since a learner refuses clients.</summary>
    public static V1Service ClientService(EtcdDesired desired)
    {
        var rendered = BareClientService(desired);
        foreach (var (name, value) in Mapping(Clients(desired).Annotations))
        {
            rendered.Metadata.Annotations.TryAdd(name, value);
        }

        rendered.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = ClientServiceHash(desired);
        return rendered;
    }

    private static EtcdClientService Clients(EtcdDesired desired) => desired.Spec.ClientService ?? EtcdClientService.Default;

    /// <remarks>As with pods, annotations of its own are added where there are any.</remarks>
    private static string ClientServiceHash(EtcdDesired desired)
    {
        var hash = HashOf(BareClientService(desired));
        return Clients(desired).Annotations == EtcdPodSettings.Nothing ? hash : Hash($"{hash} {Clients(desired).Annotations}");
    }

    private static V1Service BarePeerService(EtcdDesired desired)
    {
        var names = new EtcdNames(desired.Cluster);
        return Service(
            desired,
            names.PeerService,
            new V1ServiceSpec
            {
                ClusterIP = "None",
                PublishNotReadyAddresses = true,
                Selector = ClusterSelector(desired),
                Ports = [Port("client", EtcdNames.ClientPort), Port("peer", EtcdNames.PeerPort)],
            }
        );
    }

    private static V1Service BareClientService(EtcdDesired desired)
    {
        var names = new EtcdNames(desired.Cluster);
        return Service(
            desired,
            names.ClientService,
            new V1ServiceSpec
            {
                Type = Clients(desired).Type,
                Selector = VoterSelector(desired),
                Ports = [Port("client", EtcdNames.ClientPort)],
            }
        );
    }

    private static V1Service Service(EtcdDesired desired, string name, V1ServiceSpec spec) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Service",
            Metadata = Metadata(desired, name, ClusterLabels(desired)),
            Spec = spec,
        };

    private static V1ServicePort Port(string name, int port) =>
        new()
        {
            Name = name,
            Port = port,
            Protocol = "TCP",
            TargetPort = port,
        };
}
