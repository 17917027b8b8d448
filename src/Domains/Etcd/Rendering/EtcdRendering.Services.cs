using GitOpsOperator.Drift.Owners;
using static GitOpsOperator.Reconcile.Objects.Writing.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    /// <summary>
    /// Renders the headless Service that gives each member a DNS name. It includes unready pods, because a member cannot become ready until
    /// its peers can reach it.
    /// </summary>
    public static V1Service RenderPeerService(EtcdTarget desired) => AddHashAnnotation(RenderUnhashedPeerService(desired));

    /// <summary>Renders the client Service. It selects only voters, because a learner rejects client requests.</summary>
    public static V1Service RenderClientService(EtcdTarget desired)
    {
        var service = RenderUnhashedClientService(desired);
        service.Metadata = RenderMetadata(
            desired,
            service.Metadata.Name,
            GetClusterLabels(desired),
            GetServiceSettings(desired).Annotations
        );
        service.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = HashClientService(desired);
        return service;
    }

    private static ClientServiceSettings GetServiceSettings(EtcdTarget desired) =>
        desired.Spec.ClientService ?? ClientServiceSettings.Default;

    /// <remarks><c>ComputeHash</c> ignores annotations, so any annotations from the manifest are added to the hash separately.</remarks>
    private static string HashClientService(EtcdTarget desired)
    {
        var hash = ComputeHash(RenderUnhashedClientService(desired));
        var annotationsJson = GetServiceSettings(desired).Annotations;
        return annotationsJson == PodSettings.EmptyJson ? hash : Hash($"{hash} {annotationsJson}");
    }

    private static V1Service RenderUnhashedPeerService(EtcdTarget desired)
    {
        var names = new EtcdNames(desired.Cluster);
        return RenderService(
            desired,
            names.PeerService,
            new V1ServiceSpec
            {
                ClusterIP = "None",
                PublishNotReadyAddresses = true,
                Selector = GetClusterSelector(desired),
                Ports = [RenderPort("client", EtcdNames.ClientPort), RenderPort("peer", EtcdNames.PeerPort)],
            }
        );
    }

    private static V1Service RenderUnhashedClientService(EtcdTarget desired)
    {
        var names = new EtcdNames(desired.Cluster);
        return RenderService(
            desired,
            names.ClientService,
            new V1ServiceSpec
            {
                Type = GetServiceSettings(desired).Type,
                Selector = GetVoterSelector(desired),
                Ports = [RenderPort("client", EtcdNames.ClientPort)],
            }
        );
    }

    private static V1Service RenderService(EtcdTarget desired, string name, V1ServiceSpec spec) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Service",
            Metadata = RenderMetadata(desired, name, GetClusterLabels(desired)),
            Spec = spec,
        };

    private static V1ServicePort RenderPort(string name, int port) =>
        new()
        {
            Name = name,
            Port = port,
            Protocol = "TCP",
            TargetPort = port,
        };
}
