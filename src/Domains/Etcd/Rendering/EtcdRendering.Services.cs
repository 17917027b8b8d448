using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    /// <summary>
    /// Renders the headless Service that gives each member a DNS name. It includes unready pods, because a member cannot become ready until
    /// its peers can reach it.
    /// </summary>
    public static V1Service PeerService(EtcdTarget desired) => WithHash(BarePeerService(desired));

    /// <summary>Renders the client Service. It selects only voters, because a learner rejects client requests.</summary>
    public static V1Service ClientService(EtcdTarget desired)
    {
        var rendered = BareClientService(desired);
        rendered.Metadata = Metadata(desired, rendered.Metadata.Name, ClusterLabels(desired), Clients(desired).Annotations);
        rendered.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = ClientServiceHash(desired);
        return rendered;
    }

    private static EtcdClientService Clients(EtcdTarget desired) => desired.Spec.ClientService ?? EtcdClientService.Default;

    /// <remarks><c>HashOf</c> ignores annotations, so any annotations from the manifest are added to the hash separately.</remarks>
    private static string ClientServiceHash(EtcdTarget desired)
    {
        var hash = HashOf(BareClientService(desired));
        return Clients(desired).Annotations == EtcdPodSettings.Nothing ? hash : Hash($"{hash} {Clients(desired).Annotations}");
    }

    private static V1Service BarePeerService(EtcdTarget desired)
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

    private static V1Service BareClientService(EtcdTarget desired)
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

    private static V1Service Service(EtcdTarget desired, string name, V1ServiceSpec spec) =>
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
