using System.Text;
using System.Text.Json;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Rendering;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

/// <summary>
/// Renders the Kubernetes objects of an Alertmanager from the desired state, without side effects. Names, selectors and the PVC template
/// match prometheus-operator. The objects have no owner references, so uninstalling the operator does not delete data or stop servers.
/// </summary>
public static partial class AlertmanagerRendering
{
    /// <summary>
    /// Renders the headless Service through which replicas discover each other. Replicas get a DNS name even before they are ready. All
    /// Alertmanagers in the namespace share the Service, so the Service has no instance-specific settings.
    /// </summary>
    public static V1Service GoverningService(AlertmanagerDesired desired) =>
        RenderedHash.WithHash(
            new V1Service
            {
                ApiVersion = "v1",
                Kind = "Service",
                Metadata = new V1ObjectMeta
                {
                    Name = AlertmanagerNames.SharedService,
                    NamespaceProperty = desired.Cluster.Namespace,
                    Labels = new Dictionary<string, string>
                    {
                        ["managed-by"] = ObjectLabels.FieldManager,
                        ["operated-alertmanager"] = "true",
                        [ObjectLabels.Owner] = desired.Owner.Label,
                    },
                    Annotations = new Dictionary<string, string>(),
                },
                Spec = new V1ServiceSpec
                {
                    ClusterIP = "None",
                    PublishNotReadyAddresses = true,
                    Selector = new Dictionary<string, string> { [ObjectLabels.Application] = "alertmanager" },
                    Ports =
                    [
                        Port("web", AlertmanagerNames.WebPort, "TCP"),
                        Port("tcp-mesh", AlertmanagerNames.ClusterPort, "TCP"),
                        Port("udp-mesh", AlertmanagerNames.ClusterPort, "UDP"),
                    ],
                },
            }
        );

    /// <summary>Renders the Secret that contains the uncompressed configuration and the files that it references.</summary>
    public static V1Secret Configuration(AlertmanagerDesired desired, ConfigurationFiles files) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = Metadata(desired, desired.Names.Configuration, files.Digest),
            Type = "Opaque",
            Data = files.All.ToDictionary(file => file.Key, file => Encoding.UTF8.GetBytes(file.Value)),
        };

    /// <summary>
    /// Renders the Secret in which the operator persists its state for this Alertmanager, such as the last known good configuration. The
    /// state comes from <paramref name="live"/>.
    /// </summary>
    public static V1Secret Confirmed(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var metadata = Metadata(desired, desired.Names.Confirmed, live.Confirmed?.Digest ?? "none");
        if (live.Approval != ApprovalLive.None)
        {
            metadata.Annotations[ApprovalLive.Annotation] = live.Approval.Write();
        }

        if (live.Held is { } held)
        {
            metadata.Annotations[HeldChange.Annotation] = held.Write();
        }

        if (live.Reached is { } reached)
        {
            metadata.Annotations[ObjectLabels.DesiredHashAnnotation] = reached;
        }

        if (live.KeptVersion is { } kept)
        {
            metadata.Annotations[AlertmanagerNames.KeptVersionAnnotation] = kept.ToString();
        }

        var document = FollowedDocument.Create(AlertmanagerKind.Instance.Name, desired.Document, desired.Spec, desired.Commit);
        return new()
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = metadata,
            Type = "Opaque",
            Data = ConfirmedConfiguration.Data(live.Confirmed, live.Rejected, document.Write(), live.Suspects),
        };
    }

    /// <summary>Returns the hash of the manifest's spec. The hash must remain stable across operator versions.</summary>
    public static string DesiredHash(AlertmanagerDesired desired) =>
        RenderedHash.Hash(CanonicalJson.Serialize(JsonSerializer.Deserialize<JsonElement>(desired.Spec.ToString())));

    public static string ServiceHash(AlertmanagerDesired desired) => RenderedHash.HashOf(GoverningService(desired));

    private static V1ServicePort Port(string name, int port, string protocol) =>
        new()
        {
            Name = name,
            Port = port,
            Protocol = protocol,
            TargetPort = port,
        };

    private static V1ObjectMeta Metadata(AlertmanagerDesired desired, string name, string? digest = null)
    {
        var annotations = new Dictionary<string, string>
        {
            [ObjectLabels.PathAnnotation] = desired.Document.Entry.Path,
            [ObjectLabels.RepositoryAnnotation] = desired.Repository,
        };
        if (digest is not null)
        {
            annotations[AlertmanagerNames.DigestAnnotation] = digest;
        }

        return new()
        {
            Name = name,
            NamespaceProperty = desired.Cluster.Namespace,
            Labels = new Dictionary<string, string>
            {
                [ObjectLabels.Instance] = desired.Cluster.Name,
                ["app.kubernetes.io/managed-by"] = ObjectLabels.FieldManager,
                [ObjectLabels.Application] = "alertmanager",
                [ObjectLabels.Cluster] = desired.Cluster.Name,
                [ObjectLabels.Owner] = desired.Owner.Label,
            },
            Annotations = annotations,
        };
    }
}
