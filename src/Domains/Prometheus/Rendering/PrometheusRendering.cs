using System.Text;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.PodSpecs;
using GitOpsOperator.Monitoring.References;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

public static class PrometheusRendering
{
    /// <summary>
    /// Returns the Prometheus version to deploy. This is the version in the manifest if one is set, otherwise the running version,
    /// otherwise the default version. Because the running version takes precedence over the default, changing the operator version never
    /// changes the Prometheus version. An accidental downgrade could leave Prometheus unable to read its stored data.
    /// </summary>
    public static PrometheusVersion GetVersion(PrometheusDesired desired) =>
        PrometheusVersion.TryParse(desired.Spec["version"].Text, out var version)
            ? version
            : desired.RunningVersion ?? SelectedObjects.DefaultVersion;

    public static Workload CreateWorkload(PrometheusDesired desired, int shard)
    {
        var selector = CreateSelectorLabels(desired, shard);
        return new(desired, shard, selector, () => new PrometheusPod(desired, shard, selector).Render())
        {
            PodManagement = GetPodManagement(desired),
            RestartsForServiceName = true,
        };
    }

    public static V1StatefulSet RenderStatefulSet(PrometheusDesired desired, int shard, int replicas) =>
        CreateWorkload(desired, shard).RenderStatefulSet(replicas);

    public static V1PodDisruptionBudget RenderDisruptionBudget(PrometheusDesired desired, int shard) =>
        CreateWorkload(desired, shard).RenderBudget();

    public static string GetPodManagement(PrometheusDesired desired) => desired.Spec["podManagementPolicy"].NonEmptyText ?? "Parallel";

    /// <summary>
    /// Renders the headless Service that provides a DNS name for every replica. All Prometheus instances in a namespace share the Service,
    /// so the Service has no instance-specific metadata. Port settings that were added for another instance are preserved, so that the
    /// instances do not overwrite each other's settings.
    /// </summary>
    /// <param name="liveHash">The hash of the existing Service, or null if the Service does not exist.</param>
    public static V1Service RenderGoverningService(PrometheusDesired desired, string? liveHash)
    {
        var portName = desired.Spec["portName"].NonEmptyText;
        var variant = liveHash is null ? null : FindServiceVariant(desired, liveHash);
        return RenderGoverningService(
            desired,
            WebPortNames.From(liveHash, portName, ThanosSidecar.GrpcPortName),
            byNumber: variant is { ByNumber: true } || portName is not (null or WebPortNames.Default),
            hasSidecars: variant is { HasSidecars: true } || desired.Spec["thanos"].Exists
        );
    }

    /// <summary>Returns true if the hash matches any variant of the governing Service that this operator renders.</summary>
    public static bool IsGoverningService(PrometheusDesired desired, string? hash) =>
        hash is not null && FindServiceVariant(desired, hash) is not null;

    private static (bool ByNumber, bool HasSidecars)? FindServiceVariant(PrometheusDesired desired, string hash)
    {
        var portNames = WebPortNames.From(hash, portName: null, ThanosSidecar.GrpcPortName);
        (bool ByNumber, bool HasSidecars)[] variants = [(false, false), (false, true), (true, false), (true, true)];
        foreach (var variant in variants)
        {
            var service = RenderGoverningService(desired, portNames, variant.ByNumber, variant.HasSidecars);
            if (service.GetAnnotation(ObjectLabels.SpecHashAnnotation) == hash)
            {
                return variant;
            }
        }

        return null;
    }

    /// <param name="byNumber">True to target the port by number, because some pods use a different port name.</param>
    private static V1Service RenderGoverningService(PrometheusDesired desired, WebPortNames portNames, bool byNumber, bool hasSidecars)
    {
        var ports = portNames.ToPorts(PrometheusNames.WebPort, byNumber ? PrometheusNames.WebPort : WebPortNames.Default).ToList();
        if (hasSidecars)
        {
            // Pods without a sidecar have no port with this name, so Kubernetes does not route this port's traffic to them.
            ports.Add(
                ServerObjects.RenderServicePort(ThanosSidecar.GrpcPortName, ThanosSidecar.GrpcPort, "TCP", ThanosSidecar.GrpcPortName)
            );
        }

        return portNames.WithHash(ServerObjects.RenderGoverningService(desired, "operated-prometheus", ports));
    }

    /// <summary>
    /// Renders the Secret that contains a shard's uncompressed configuration and the referenced certificate and key files. With a single
    /// Secret, the kubelet updates all of these files atomically.
    /// </summary>
    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1Secret RenderConfiguration(PrometheusDesired desired, PrometheusFiles files, int shard, string? generation = null)
    {
        var file = files.Shards[shard];
        var secret = ServerObjects.RenderSecret(
            CreateMetadata(desired, desired.Names.GetSecretName(shard), file.Digest, generation),
            file.Assets.Append(new(PrometheusNames.ConfigurationKey, PrometheusMarkers.WithGeneration(file.Text, file.Digest, generation)))
                .ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetBytes(entry.Value))
        );
        if (files.GetJobs(shard) is { IsEmpty: false } jobs)
        {
            secret.Metadata.Annotations[PrometheusLimits.JobsAnnotation] =
                $"{FormatInteger(jobs.Length)} {Digests.Combine(jobs.Select(jobFile => jobFile.Digest))}";
        }

        return secret;
    }

    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1Secret RenderJobs(PrometheusDesired desired, PrometheusFiles files, int shard, int index, string? generation = null)
    {
        // Determine the shard's zone from the spec that was used to render the configuration. That spec may differ from the spec in Git.
        var spec = files.Settings is { } manifest && !files.IsNewShard(shard) ? manifest.Spec : desired.Spec;
        var jobs = files.GetJobs(shard);
        var text = JobFiles.Write(jobs[index], index, shard, spec, generation);
        return ServerObjects.RenderSecret(
            CreateMetadata(desired, desired.Names.GetJobSecret(shard, index), jobs[index].Digest, generation),
            new() { [JobFiles.GetFileName(index, jobs.Length)] = Encoding.UTF8.GetBytes(text) }
        );
    }

    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1ConfigMap RenderRules(PrometheusDesired desired, PrometheusFiles files, int index, string? generation = null)
    {
        var rules = files.Rules[index];
        string RenderFile(string name, string text) =>
            name == RuleFile.MarkerFile ? PrometheusMarkers.WithGeneration(text, rules.Digest, generation) : text;
        return new()
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = CreateMetadata(desired, desired.Names.GetRuleMap(index), rules.Digest, generation),
            Data = rules.Files.ToDictionary(file => file.Key, file => RenderFile(file.Key, file.Value)),
        };
    }

    public static V1Secret RenderConfirmed(PrometheusDesired desired, PrometheusLive live)
    {
        var data = ConfirmedFiles.CreateSecretData(live.Confirmed, live.Rejected, live.ReportedDigests);
        data[StoredManifest.Entry] = StoredManifest.Create(desired.Kind, desired.Manifest, desired.Spec, desired.Commit).Write();
        if (live.Suspects.Serialize() is { } suspects)
        {
            data[SuspectResources.SecretKey] = suspects;
        }

        return ServerObjects.RenderStateSecret(
            desired,
            live,
            data,
            (ApprovalLive.Annotation, live.Approval.Serialize()),
            (KeptHistory.Annotation, live.KeptHistory?.Write()),
            (ShardRetention.Annotation, live.Removed.IsEmpty ? null : ShardRetention.Write(live.Removed))
        );
    }

    private static Dictionary<string, string> CreateSelectorLabels(PrometheusDesired desired, int shard)
    {
        var labels = new Dictionary<string, string>
        {
            [ObjectLabels.Instance] = desired.Cluster.Name,
            [ObjectLabels.ManagedBy] = "prometheus-operator",
            [ObjectLabels.Application] = desired.Names.Application,
            ["operator.prometheus.io/name"] = desired.Cluster.Name,
        };
        if (!desired.OnEachNode)
        {
            labels[PrometheusPod.ShardLabel] = FormatInteger(shard);
        }

        if (!desired.IsAgent)
        {
            labels["prometheus"] = desired.Cluster.Name;
        }

        return labels;
    }

    private static V1ObjectMeta CreateMetadata(PrometheusDesired desired, string name, string digest, string? generation)
    {
        var metadata = ServerObjects.RenderMetadata(desired, name, digest);
        if (generation is not null)
        {
            metadata.Annotations[PrometheusLimits.GenerationAnnotation] = generation;
        }

        return metadata;
    }

    private static string FormatInteger(long number) => number.ToString(CultureInfo.InvariantCulture);
}
