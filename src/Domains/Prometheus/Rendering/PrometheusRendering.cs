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
/// The Kubernetes objects of a Prometheus: pure functions of what is desired. Names, selectors and the claims' template are
/// prometheus-operator's. Nothing has an owner reference, so that removing the operator collects no object that holds or serves data.
/// </summary>
public static partial class PrometheusRendering
{
    private const string WebPortName = "web";

    /// <summary>
    /// Gives every replica its DNS name. One for all Prometheus of the namespace, so it says nothing of any of them; what one of them has
    /// needed stays, since the others would take it away again.
    /// </summary>
    /// <param name="there">Hash of the Service that is there; null where there is none.</param>
    public static V1Service GoverningService(PrometheusDesired desired, string? there)
    {
        var isNamedOtherwise = desired.Spec["portName"].NonEmptyText is not (null or WebPortName);
        var own = GoverningService(desired, isNamedOtherwise, desired.Spec["thanos"].Exists);
        return there is null || SpecHash(own) == there || FormOf(desired, there) is not { } form
            ? own
            : GoverningService(desired, form.ByNumber || isNamedOtherwise, form.HasSidecars || desired.Spec["thanos"].Exists);
    }

    /// <summary>Whether a hash is that of the Service as one of the namespace's Prometheus needs it.</summary>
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

    /// <param name="byNumber">Whether some pods have another name for their port.</param>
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
    /// A shard's configuration as one plain file, and the files that it names: in one Secret, which a kubelet brings up to date as a whole.
    /// </summary>
    /// <param name="generation">Which writing of it this is; null for the first.</param>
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

    /// <summary>Some of a shard's jobs, where its configuration does not hold them.</summary>
    /// <param name="generation">As above.</param>
    public static V1Secret Jobs(PrometheusDesired desired, PrometheusFiles files, int shard, int index, string? generation = null)
    {
        // The zone of a shard is put in by the spec that its configuration was made of, which need not be git's.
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

    /// <param name="generation">As above.</param>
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

    /// <summary>What has to be remembered of this Prometheus, as <paramref name="live"/> has it.</summary>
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
            data[SuspectParts.Entry] = suspects;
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

    /// <summary>Hash of all that the document says of this Prometheus. It outlives every version of this operator.</summary>
    public static string DesiredHash(PrometheusDesired desired) =>
        Hash(CanonicalJson.Serialize(JsonSerializer.Deserialize<JsonElement>(desired.Spec.ToString())));

    /// <summary>Pods without a sidecar have no port of this name, and are passed over.</summary>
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
