using System.Text;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Spec.Pods;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

/// <summary>Renders the Kubernetes objects of an Alertmanager from the desired state, without side effects.</summary>
public static class AlertmanagerRendering
{
    public static Workload CreateWorkload(AlertmanagerDesired desired)
    {
        var selector = new Dictionary<string, string>
        {
            ["alertmanager"] = desired.Cluster.Name,
            [ObjectLabels.Instance] = desired.Cluster.Name,
            [ObjectLabels.ManagedBy] = "prometheus-operator",
            [ObjectLabels.Application] = desired.Names.Application,
        };
        return new(desired, shard: 0, selector, new AlertmanagerPod(desired).Render) { RecordsDesiredHash = true };
    }

    public static V1StatefulSet RenderStatefulSet(AlertmanagerDesired desired, int replicas) =>
        CreateWorkload(desired).RenderStatefulSet(replicas);

    public static V1PodDisruptionBudget RenderDisruptionBudget(AlertmanagerDesired desired) => CreateWorkload(desired).RenderBudget();

    /// <summary>
    /// Renders the headless Service through which replicas discover each other. Replicas get a DNS name even before they are ready. All
    /// Alertmanagers in the namespace share the Service, so the Service keeps the port names that other instances have added.
    /// </summary>
    /// <param name="liveHash">The hash of the existing Service, or null if the Service does not exist.</param>
    public static V1Service RenderGoverningService(AlertmanagerDesired desired, string? liveHash)
    {
        var portNames = WebPortNames.From(liveHash, desired.Spec["portName"].NonEmptyText, "tcp-mesh", "udp-mesh");
        var service = ServerObjects.RenderGoverningService(
            desired,
            "operated-alertmanager",
            [
                .. portNames.RenderServicePorts(AlertmanagerNames.WebPort, AlertmanagerNames.WebPort),
                ServerObjects.RenderServicePort("tcp-mesh", AlertmanagerNames.ClusterPort, "TCP", AlertmanagerNames.ClusterPort),
                ServerObjects.RenderServicePort("udp-mesh", AlertmanagerNames.ClusterPort, "UDP", AlertmanagerNames.ClusterPort),
            ]
        );
        service.Spec.PublishNotReadyAddresses = true;
        return portNames.AddHashAnnotation(service);
    }

    public static V1Secret RenderConfigSecret(AlertmanagerDesired desired, ConfigurationFiles files) =>
        ServerObjects.RenderSecret(
            ServerObjects.RenderMetadata(desired, desired.Names.GetSecretName(0), files.Digest),
            files.All.ToDictionary(file => file.Key, file => Encoding.UTF8.GetBytes(file.Value))
        );

    public static V1Secret RenderConfirmedSecret(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var manifest = StoredManifest.Create(AlertmanagerKind.Instance.Name, desired.Manifest, desired.Spec, desired.Commit);
        var approvalText = live.Approval == ApprovalLive.None ? null : live.Approval.Serialize();
        return ServerObjects.RenderStateSecret(
            desired,
            live,
            ConfirmedConfiguration.CreateSecretData(live.Confirmed, live.Rejected, manifest.Write(), live.Suspects),
            (ApprovalLive.Annotation, approvalText),
            (AlertmanagerNames.KeptVersionAnnotation, live.KeptVersion?.ToString())
        );
    }
}
