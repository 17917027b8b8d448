using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// Reads the <c>EtcdCluster</c> kind of the CoreOS etcd-operator, using the fields and defaults of its last release
/// (https://github.com/coreos/etcd-operator/blob/master/pkg/apis/etcd/v1beta2/cluster.go).
/// </summary>
internal sealed class CoreOsClusterKind : OtherClusterKind
{
    public const string CoreOsGroup = "etcd.database.coreos.com";
    public const string CoreOsVersion = "v1beta2";

    private const string DefaultRepository = "quay.io/coreos/etcd";
    private const string DefaultVersion = "3.2.13";

    public override string ApiGroup => CoreOsGroup;

    public override string Version => CoreOsVersion;

    protected override string Project => "the CoreOS etcd-operator";

    protected override string SpecType => "CoreOsSpec";

    protected override void Translate(SpecSection spec, TranslatedSpec translated, string cluster)
    {
        translated.Put(TranslatedSpec.Text(spec.Location, DefaultRepository), spec.PathOf("repository"), "image", "repository");
        translated.Take(spec, "repository", "image", "repository");
        translated.Take(spec, "size", "size");
        translated.Take(spec, "version", "version");
        translated.Take(spec, "paused", "suspend");
        if (!spec.Has("version"))
        {
            spec.Missing(
                "version",
                $"specify a version such as {EtcdReleases.Recommended}. The CoreOS etcd-operator defaults to {DefaultVersion}, "
                    + "which this operator does not support"
            );
            translated.Put(new YamlRefused(spec.Location), spec.PathOf("version"), "version");
        }

        if (spec.GetSection("TLS") is { } tls)
        {
            Refuse(
                tls,
                "static",
                "CoreOS TLS Secrets are not supported, because their key names differ from this operator's. Rewrite the manifest as "
                    + $"{OwnApiVersion}. Set spec.tls: {{}} to have the operator issue certificates, or set spec.tls.certificates to "
                    + "use your own (see docs/etcd/tls.md)"
            );
        }

        translated.Put(TranslatedSpec.Value(spec.Location, "true"), spec.PathOf("pod"), "storage", "ephemeral");
        if (spec.GetSection("pod") is { } pod)
        {
            TranslatePod(pod, translated, cluster);
        }
    }

    private static void TranslatePod(SpecSection pod, TranslatedSpec translated, string cluster)
    {
        translated.Take(pod, "labels", "podLabels");
        translated.Take(pod, "annotations", "podAnnotations");
        translated.Take(pod, "nodeSelector", "nodeSelector");
        translated.Take(pod, "tolerations", "tolerations");
        translated.Take(pod, "resources", "resources");
        translated.Take(pod, "securityContext", "podTemplate", "spec", "securityContext");
        TranslateAffinity(pod, translated, cluster);
        TranslateClaim(pod, translated);
        TranslateEnvironment(pod, translated);
        PassOver(pod, "busyboxImage", "ignored, because this operator does not use an init container to wait for DNS");
        PassOver(pod, "DNSTimeoutInSecond", "ignored, because this operator does not use an init container to wait for DNS");
        PassOver(pod, "ClusterDomain", "ignored, because member addresses do not include the cluster domain");
    }

    private static void TranslateAffinity(SpecSection pod, TranslatedSpec translated, string cluster)
    {
        var apart = pod["antiAffinity"].Boolean == true;
        if (pod.Has("affinity"))
        {
            var selectors = new MemberSelectors(("etcd_cluster", cluster, ObjectLabels.Cluster), ("app", "etcd", ObjectLabels.Application));
            translated.Put(selectors.Translate(pod.Mapping["affinity"]!), pod.PathOf("affinity"), "affinity");
        }
        else if (apart)
        {
            var at = pod.LocationOf("antiAffinity");
            var members = TranslatedSpec.Mapping(at, (ObjectLabels.Cluster, TranslatedSpec.Text(at, cluster)));
            var term = TranslatedSpec.Mapping(
                at,
                ("labelSelector", TranslatedSpec.Mapping(at, ("matchLabels", members))),
                ("topologyKey", TranslatedSpec.Text(at, "kubernetes.io/hostname"))
            );
            translated.Put(
                TranslatedSpec.List(at, term),
                pod.PathOf("antiAffinity"),
                "affinity",
                "podAntiAffinity",
                "requiredDuringSchedulingIgnoredDuringExecution"
            );
        }
    }

    private static void TranslateClaim(SpecSection pod, TranslatedSpec translated)
    {
        if (pod.GetSection("persistentVolumeClaimSpec") is not { } claim)
        {
            return;
        }

        translated.Put(TranslatedSpec.Mapping(claim.Location), pod.PathOf("persistentVolumeClaimSpec"), "storage");
        translated.SetOriginPath("spec.storage.size", $"{pod.PathOf("persistentVolumeClaimSpec")}.resources.requests.storage");
        translated.Take(claim, "storageClassName", "storage", "storageClassName");
        if (claim.GetSection("resources") is { } resources)
        {
            if (resources.GetSection("requests") is { } requests)
            {
                translated.Take(requests, "storage", "storage", "size");
            }

            PassOver(resources, "limits", "ignored, because only the storage request determines the size of a PVC");
        }

        foreach (var name in (string[])["dataSource", "dataSourceRef", "selector", "volumeMode", "volumeName"])
        {
            Refuse(
                claim,
                name,
                "not supported, because only a volume's size and storage class can be configured (spec.storage: "
                    + "{size: …, storageClassName: …}). Remove this field"
            );
        }
    }

    /// <summary>
    /// Converts <c>ETCD_</c> environment variables to <c>spec.options</c>, because etcd treats those variables as flags. Other variables
    /// are passed to the container unchanged.
    /// </summary>
    private static void TranslateEnvironment(SpecSection pod, TranslatedSpec translated)
    {
        var flags = new List<ForeignFlag>();
        var others = new List<(YamlNode Item, string Path)>();
        foreach (var (item, path) in pod.GetItems("etcdEnv"))
        {
            if (
                item is not YamlMapping mapping
                || mapping["name"] is not YamlScalar { Text: var name }
                || !name.StartsWith("ETCD_", StringComparison.Ordinal)
            )
            {
                others.Add((item, path));
                continue;
            }

            var reader = CreateReader(pod.Findings);
            var variable = reader.Open(new(mapping, path, pod.Findings), "CoreOsVariable");
            var value = variable["value"].Text;
            Refuse(
                variable,
                "valueFrom",
                "not supported for ETCD_ variables, because etcd flags must be set directly in the manifest. Use value instead of "
                    + "valueFrom"
            );
            reader.Close(variable);
#pragma warning disable CA1308 // Flags are in lower case.
            var flag = name["ETCD_".Length..].Replace('_', '-').ToLowerInvariant();
#pragma warning restore CA1308
            if (value is { Length: > 0 })
            {
                // etcd treats an empty variable as unset.
                flags.Add(new(flag, value, variable.LocationOf("value"), path));
            }
        }

        ForeignFlag.Put(translated, flags);
        if (others.Count > 0)
        {
            var at = pod.LocationOf("etcdEnv");
            var variables = TranslatedSpec.List(at, others.Select(other => other.Item));
            var container = TranslatedSpec.Mapping(at, ("name", TranslatedSpec.Text(at, "etcd")), ("env", variables));
            translated.Put(TranslatedSpec.List(at, container), pod.PathOf("etcdEnv"), "podTemplate", "spec", "containers");
            foreach (var (index, (_, path)) in others.Index())
            {
                translated.SetOriginPath($"spec.podTemplate.spec.containers[0].env[{index}]", path);
            }
        }
    }
}
