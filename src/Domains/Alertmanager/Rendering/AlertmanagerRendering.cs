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
/// The Kubernetes objects of an Alertmanager: pure functions of what is desired. Names, selectors and the claims' template are
/// prometheus-operator's. Nothing has an owner reference, so that removing the operator collects no object that holds or serves data.
/// </summary>
public static partial class AlertmanagerRendering
{
    /// <summary>
    /// Gives every replica its DNS name, also before it is ready: that is how they find each other. One for all Alertmanagers of the
    /// namespace, so it says nothing of any of them.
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

    /// <summary>The configuration as one plain file, and the files that it names.</summary>
    public static V1Secret Configuration(AlertmanagerDesired desired, ConfigurationFiles files) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = Metadata(desired, desired.Names.Configuration, files.Digest),
            Type = "Opaque",
            Data = files.All.ToDictionary(file => file.Key, file => Encoding.UTF8.GetBytes(file.Value)),
        };

    /// <summary>What has to be remembered of this Alertmanager, as <paramref name="live"/> has it.</summary>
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

    /// <summary>Hash of all that the document says of this Alertmanager. It outlives every version of this operator.</summary>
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
