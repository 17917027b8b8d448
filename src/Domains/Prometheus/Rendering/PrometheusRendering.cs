using System.Text;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Spec.Pods;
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
        var hasCustomPortName = portName is not (null or WebPortNames.Default);
        var liveVariant = liveHash is null ? null : FindServiceVariant(desired, liveHash);
        var variant = new ServiceVariant(
            TargetsPortByNumber: liveVariant is { TargetsPortByNumber: true } || hasCustomPortName,
            HasSidecars: liveVariant is { HasSidecars: true } || desired.Spec["thanos"].Exists
        );
        var portNames = WebPortNames.From(liveHash, portName, ThanosSidecar.GrpcPortName);
        return RenderServiceVariant(desired, portNames, variant);
    }

    /// <summary>Returns true if the hash matches any variant of the governing Service that this operator renders.</summary>
    public static bool IsGoverningServiceHash(PrometheusDesired desired, string? hash) =>
        hash is not null && FindServiceVariant(desired, hash) is not null;

    private static ServiceVariant? FindServiceVariant(PrometheusDesired desired, string specHash)
    {
        var portNames = WebPortNames.From(specHash, portName: null, ThanosSidecar.GrpcPortName);
        ServiceVariant[] variants =
        [
            new(TargetsPortByNumber: false, HasSidecars: false),
            new(TargetsPortByNumber: false, HasSidecars: true),
            new(TargetsPortByNumber: true, HasSidecars: false),
            new(TargetsPortByNumber: true, HasSidecars: true),
        ];
        foreach (var variant in variants)
        {
            var service = RenderServiceVariant(desired, portNames, variant);
            if (service.GetAnnotation(ObjectLabels.SpecHashAnnotation) == specHash)
            {
                return variant;
            }
        }

        return null;
    }

    private static V1Service RenderServiceVariant(PrometheusDesired desired, WebPortNames portNames, ServiceVariant variant)
    {
        IntOrString targetPort = variant.TargetsPortByNumber ? PrometheusNames.WebPort : WebPortNames.Default;
        var ports = portNames.RenderServicePorts(PrometheusNames.WebPort, targetPort).ToList();
        if (variant.HasSidecars)
        {
            // Pods without a sidecar have no port with this name, so Kubernetes does not route this port's traffic to them.
            ports.Add(
                ServerObjects.RenderServicePort(ThanosSidecar.GrpcPortName, ThanosSidecar.GrpcPort, "TCP", ThanosSidecar.GrpcPortName)
            );
        }

        return portNames.AddHashAnnotation(ServerObjects.RenderGoverningService(desired, "operated-prometheus", ports));
    }

    /// <summary>
    /// Renders the Secret that contains a shard's uncompressed configuration and the referenced certificate and key files. With a single
    /// Secret, the kubelet updates all of these files atomically.
    /// </summary>
    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1Secret RenderConfiguration(PrometheusDesired desired, PrometheusFiles files, int shard, string? generation = null)
    {
        var configuration = files.Shards[shard];
        var metadata = CreateMetadata(desired, desired.Names.GetSecretName(shard), configuration.Digest, generation);
        var configurationText = PrometheusMarkers.WithGeneration(configuration.Text, configuration.Digest, generation);
        var secretFiles = configuration.Assets.Append(new(PrometheusNames.ConfigurationKey, configurationText));
        var bytesByFileName = secretFiles.ToDictionary(file => file.Key, file => Encoding.UTF8.GetBytes(file.Value));
        var secret = ServerObjects.RenderSecret(metadata, bytesByFileName);
        if (files.GetJobs(shard) is { IsEmpty: false } jobFiles)
        {
            var jobsDigest = Digests.HashParts(jobFiles.Select(jobFile => jobFile.Digest));
            secret.Metadata.Annotations[PrometheusLimits.JobsAnnotation] = $"{FormatInteger(jobFiles.Length)} {jobsDigest}";
        }

        return secret;
    }

    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1Secret RenderJobSecret(
        PrometheusDesired desired,
        PrometheusFiles files,
        int shard,
        int jobFileIndex,
        string? generation = null
    )
    {
        // Determine the shard's zone from the spec that was used to render the configuration. That spec may differ from the spec in Git.
        var spec = files.Settings is { } renderedManifest && !files.IsNewShard(shard) ? renderedManifest.Spec : desired.Spec;
        var jobFiles = files.GetJobs(shard);
        var jobsYaml = JobFiles.RenderForShard(jobFiles[jobFileIndex], jobFileIndex, shard, spec, generation);
        return ServerObjects.RenderSecret(
            CreateMetadata(desired, desired.Names.GetJobSecret(shard, jobFileIndex), jobFiles[jobFileIndex].Digest, generation),
            new() { [JobFiles.GetFileName(jobFileIndex, jobFiles.Length)] = Encoding.UTF8.GetBytes(jobsYaml) }
        );
    }

    /// <param name="generation">The generation marker, or null for the first write.</param>
    public static V1ConfigMap RenderRules(PrometheusDesired desired, PrometheusFiles files, int configMapIndex, string? generation = null)
    {
        var rules = files.Rules[configMapIndex];
        var textByFileName = rules.Files.ToDictionary(file => file.Key, file => file.Value);
        if (textByFileName.TryGetValue(RuleFile.MarkerFile, out var markerText))
        {
            textByFileName[RuleFile.MarkerFile] = PrometheusMarkers.WithGeneration(markerText, rules.Digest, generation);
        }

        return new()
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = CreateMetadata(desired, desired.Names.GetRuleMap(configMapIndex), rules.Digest, generation),
            Data = textByFileName,
        };
    }

    public static V1Secret RenderConfirmedFilesSecret(PrometheusDesired desired, PrometheusLive live)
    {
        var secretData = ConfirmedFiles.CreateSecretData(live.Confirmed, live.Rejected, live.ReportedDigests);
        secretData[StoredManifest.Entry] = StoredManifest.Create(desired.Kind, desired.Manifest, desired.Spec, desired.Commit).Write();
        if (live.Suspects.Serialize() is { } suspects)
        {
            secretData[SuspectResources.SecretKey] = suspects;
        }

        var removedShards = live.Removed.IsEmpty ? null : ShardRetention.FormatRemovalTimes(live.Removed);
        return ServerObjects.RenderStateSecret(
            desired,
            live,
            secretData,
            (ApprovalLive.Annotation, live.Approval.Serialize()),
            (KeptHistory.Annotation, live.KeptHistory?.FormatAnnotation()),
            (RetentionRaise.Annotation, live.KeptHistory?.Raise?.FormatAnnotation()),
            (ShardRetention.Annotation, removedShards)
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

    /// <param name="TargetsPortByNumber">True if some pods use a different port name.</param>
    private sealed record ServiceVariant(bool TargetsPortByNumber, bool HasSidecars);
}
