using System.Globalization;
using System.Text;
using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.RenderedHash;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>
/// Renders the Kubernetes objects of a Prometheus from the desired state, without side effects. Names, selectors and the PVC template match
/// those of prometheus-operator. The objects have no owner references, so uninstalling the operator does not delete data or stop servers.
/// </summary>
public static partial class PrometheusRendering
{
    private const string WebPortName = "web";

    /// <summary>
    /// Renders the headless Service that provides a DNS name for every replica. All Prometheus instances in a namespace share the Service,
    /// so the Service has no instance-specific metadata. Port settings that were added for another instance are preserved, so that the
    /// instances do not overwrite each other's settings.
    /// </summary>
    /// <param name="there">The hash of the existing Service, or null if the Service does not exist.</param>
    public static V1Service GoverningService(PrometheusDesired desired, string? there)
    {
        var isNamedOtherwise = desired.Spec["portName"].NonEmptyText is not (null or WebPortName);
        var own = GoverningService(desired, isNamedOtherwise, desired.Spec["thanos"].Exists);
        return there is null || SpecHash(own) == there || FormOf(desired, there) is not { } form
            ? own
            : GoverningService(desired, form.ByNumber || isNamedOtherwise, form.HasSidecars || desired.Spec["thanos"].Exists);
    }

    /// <summary>Returns true if the hash matches any variant of the governing Service that this operator renders.</summary>
    public static bool IsGoverningService(PrometheusDesired desired, string? hash) => hash is not null && FormOf(desired, hash) is not null;

    public static string ServiceHash(PrometheusDesired desired, string? there) => SpecHash(GoverningService(desired, there));

    private static string SpecHash(V1Service service) => service.GetAnnotation(ObjectLabels.SpecHashAnnotation);

    private static (bool ByNumber, bool HasSidecars)? FormOf(PrometheusDesired desired, string hash)
    {
        foreach (var form in ((bool, bool)[])[(false, false), (false, true), (true, false), (true, true)])
        {
            if (SpecHash(GoverningService(desired, form.Item1, form.Item2)) == hash)
            {
                return form;
            }
        }

        return null;
    }

    /// <param name="byNumber">True to target the port by number, because some pods use a different port name.</param>
    private static V1Service GoverningService(PrometheusDesired desired, bool byNumber, bool hasSidecars)
    {
        var service = new V1Service
        {
            ApiVersion = "v1",
            Kind = "Service",
            Metadata = new V1ObjectMeta
            {
                Name = new PrometheusNames(desired.Cluster).GoverningService,
                NamespaceProperty = desired.Cluster.Namespace,
                Labels = new Dictionary<string, string>
                {
                    ["managed-by"] = ObjectLabels.FieldManager,
                    ["operated-prometheus"] = "true",
                    [ObjectLabels.Owner] = desired.Owner.Label,
                },
                Annotations = new Dictionary<string, string>(),
            },
            Spec = new V1ServiceSpec
            {
                ClusterIP = "None",
                Selector = new Dictionary<string, string>
                {
                    ["app.kubernetes.io/name"] = PrometheusMode.FromKey(desired.Cluster).Application,
                },
                Ports =
                [
                    new V1ServicePort
                    {
                        Name = WebPortName,
                        Port = PrometheusNames.WebPort,
                        Protocol = "TCP",
                        TargetPort = byNumber ? PrometheusNames.WebPort : WebPortName,
                    },
                    .. hasSidecars ? [SidecarPort] : Array.Empty<V1ServicePort>(),
                ],
            },
        };
        return WithHash(service);
    }

    /// <summary>
    /// Renders the Secret that contains a shard's uncompressed configuration and the referenced certificate and key files. With a single
    /// Secret, the kubelet updates all of these files atomically.
    /// </summary>
    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1Secret Configuration(PrometheusDesired desired, PrometheusFiles files, int shard, string? generation = null)
    {
        var secret = new V1Secret
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = Metadata(desired, desired.Names.Configuration(shard), files.Shards[shard].Digest, generation),
            Type = "Opaque",
            Data = files
                .Shards[shard]
                .Assets.Append(
                    new(
                        PrometheusNames.ConfigurationKey,
                        PrometheusMarkers.Write(files.Shards[shard].Text, files.Shards[shard].Digest, generation)
                    )
                )
                .ToDictionary(file => file.Key, file => Encoding.UTF8.GetBytes(file.Value)),
        };
        if (files.JobsOf(shard) is { IsEmpty: false } jobs)
        {
            secret.Metadata.Annotations[PrometheusLimits.JobsAnnotation] =
                $"{Whole(jobs.Length)} {Digests.Combine(jobs.Select(one => one.Digest))}";
        }

        return secret;
    }

    /// <summary>
    /// Renders one of the Secrets that hold a shard's scrape jobs. These Secrets are used if the jobs do not fit into the configuration
    /// Secret.
    /// </summary>
    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1Secret Jobs(PrometheusDesired desired, PrometheusFiles files, int shard, int index, string? generation = null)
    {
        // Determine the shard's zone from the spec that was used to render the configuration. That spec may differ from the spec in Git.
        var spec = files.Own is { } own && !files.IsNewShard(shard) ? own.Spec : desired.Spec;
        var jobs = files.JobsOf(shard);
        return new()
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = Metadata(desired, desired.Names.Jobs(shard, index), jobs[index].Digest, generation),
            Type = "Opaque",
            Data = new Dictionary<string, byte[]>
            {
                [JobFiles.NameOf(index, jobs.Length)] = Encoding.UTF8.GetBytes(JobFiles.Write(jobs[index], index, shard, spec, generation)),
            },
        };
    }

    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1ConfigMap Rules(PrometheusDesired desired, PrometheusFiles files, int index, string? generation = null) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = Metadata(desired, desired.Names.Rules(index), files.Rules[index].Digest, generation),
            Data = files
                .Rules[index]
                .Files.ToDictionary(
                    file => file.Key,
                    file =>
                        file.Key == RuleFile.MarkerFile
                            ? PrometheusMarkers.Write(file.Value, files.Rules[index].Digest, generation)
                            : file.Value
                ),
        };

    /// <summary>
    /// Renders the Secret in which the operator persists its state for this Prometheus, such as the last known good files. The state comes
    /// from <paramref name="live"/>.
    /// </summary>
    public static V1Secret Confirmed(PrometheusDesired desired, PrometheusLive live)
    {
        var metadata = Metadata(desired, desired.Names.Confirmed, live.Confirmed?.Digest ?? "none");
        metadata.Annotations[ApprovalLive.Annotation] = live.Approval.Write();
        if (live.Reached is { } reached)
        {
            metadata.Annotations[ObjectLabels.DesiredHashAnnotation] = reached;
        }

        if (live.Kept is { } kept)
        {
            metadata.Annotations[KeptHistory.Annotation] = kept.Write();
        }

        if (!live.Removed.IsEmpty)
        {
            metadata.Annotations[ShardRetention.Annotation] = ShardRetention.Write(live.Removed);
        }

        if (live.Held is { } held)
        {
            metadata.Annotations[HeldChange.Annotation] = held.Write();
        }

        var data = ConfirmedFiles.Data(live.Confirmed, live.Rejected, live.Shown);
        data[FollowedDocument.Entry] = FollowedDocument.Create(desired.Kind, desired.Document, desired.Spec, desired.Commit).Write();
        if (live.Suspects.Write() is { } suspects)
        {
            data[SuspectResources.Entry] = suspects;
        }

        return new()
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = metadata,
            Type = "Opaque",
            Data = data,
        };
    }

    /// <summary>Returns a hash of the manifest's spec. The hash is stable across operator versions.</summary>
    public static string DesiredHash(PrometheusDesired desired) =>
        Hash(CanonicalJson.Serialize(JsonSerializer.Deserialize<JsonElement>(desired.Spec.ToString())));

    /// <summary>
    /// The Service port for Thanos sidecars. Pods without a sidecar have no port with this name, so Kubernetes does not route this port's
    /// traffic to them.
    /// </summary>
    private static V1ServicePort SidecarPort =>
        new()
        {
            Name = ThanosSidecar.GrpcPortName,
            Port = ThanosSidecar.GrpcPort,
            Protocol = "TCP",
            TargetPort = ThanosSidecar.GrpcPortName,
        };

    private static V1ObjectMeta Metadata(PrometheusDesired desired, string name, string? digest = null, string? generation = null)
    {
        var annotations = new Dictionary<string, string>
        {
            [ObjectLabels.PathAnnotation] = desired.Document.Entry.Path,
            [ObjectLabels.RepositoryAnnotation] = desired.Repository,
        };
        if (digest is not null)
        {
            annotations[PrometheusLimits.DigestAnnotation] = digest;
        }

        if (generation is not null)
        {
            annotations[PrometheusLimits.GenerationAnnotation] = generation;
        }

        return new()
        {
            Name = name,
            NamespaceProperty = desired.Cluster.Namespace,
            Labels = new Dictionary<string, string>
            {
                ["app.kubernetes.io/instance"] = desired.Cluster.Name,
                ["app.kubernetes.io/managed-by"] = ObjectLabels.FieldManager,
                ["app.kubernetes.io/name"] = PrometheusMode.FromKey(desired.Cluster).Application,
                [ObjectLabels.Cluster] = desired.Cluster.Name,
                [ObjectLabels.Owner] = desired.Owner.Label,
            },
            Annotations = annotations,
        };
    }

    private static string Whole(long number) => number.ToString(CultureInfo.InvariantCulture);
}
