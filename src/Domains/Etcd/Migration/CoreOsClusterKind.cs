using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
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

    protected override string OperatorName => "the CoreOS etcd-operator";

    protected override string SpecType => "CoreOsSpec";

    protected override void Translate(SpecSection spec, TranslatedSpec translated, string clusterName)
    {
        translated.SetField(TranslatedSpec.CreateText(spec.Location, DefaultRepository), spec.GetPath("repository"), "image", "repository");
        translated.CopyField(spec, "repository", "image", "repository");
        translated.CopyField(spec, "size", "size");
        translated.CopyField(spec, "version", "version");
        translated.CopyField(spec, "paused", "suspend");
        if (!spec.Has("version"))
        {
            spec.ReportMissing(
                "version",
                $"specify a version such as {EtcdReleases.Recommended}. The CoreOS etcd-operator defaults to {DefaultVersion}, "
                    + "which this operator does not support"
            );
            translated.SetField(new YamlRefused(spec.Location), spec.GetPath("version"), "version");
        }

        if (spec.GetSection("TLS") is { } tls)
        {
            RejectIfSet(
                tls,
                "static",
                "CoreOS TLS Secrets are not supported, because their key names differ from this operator's. Rewrite the manifest as "
                    + $"{NativeApiVersion}. Set spec.tls: {{}} to have the operator issue certificates, or set spec.tls.certificates to "
                    + "use your own (see docs/etcd/tls.md)"
            );
        }

        translated.SetField(TranslatedSpec.CreateScalar(spec.Location, "true"), spec.GetPath("pod"), "storage", "ephemeral");
        if (spec.GetSection("pod") is { } pod)
        {
            TranslatePod(pod, translated, clusterName);
        }
    }

    private static void TranslatePod(SpecSection pod, TranslatedSpec translated, string clusterName)
    {
        translated.CopyField(pod, "labels", "podLabels");
        translated.CopyField(pod, "annotations", "podAnnotations");
        translated.CopyField(pod, "nodeSelector", "nodeSelector");
        translated.CopyField(pod, "tolerations", "tolerations");
        translated.CopyField(pod, "resources", "resources");
        translated.CopyField(pod, "securityContext", "podTemplate", "spec", "securityContext");
        TranslateAffinity(pod, translated, clusterName);
        TranslateClaim(pod, translated);
        TranslateEnvironment(pod, translated);
        WarnIfSet(pod, "busyboxImage", "ignored, because this operator does not use an init container to wait for DNS");
        WarnIfSet(pod, "DNSTimeoutInSecond", "ignored, because this operator does not use an init container to wait for DNS");
        WarnIfSet(pod, "ClusterDomain", "ignored, because member addresses do not include the cluster domain");
    }

    private static void TranslateAffinity(SpecSection pod, TranslatedSpec translated, string clusterName)
    {
        var hasAntiAffinity = pod["antiAffinity"].Boolean == true;
        if (pod.Has("affinity"))
        {
            var selectors = new MemberSelectors(
                ("etcd_cluster", clusterName, ObjectLabels.Cluster),
                ("app", "etcd", ObjectLabels.Application)
            );
            translated.SetField(selectors.Translate(pod.Mapping["affinity"]!), pod.GetPath("affinity"), "affinity");
        }
        else if (hasAntiAffinity)
        {
            RequireOneMemberPerNode(pod, translated, clusterName);
        }
    }

    private static void RequireOneMemberPerNode(SpecSection pod, TranslatedSpec translated, string clusterName)
    {
        var location = pod.GetLocation("antiAffinity");
        var memberLabels = TranslatedSpec.CreateMapping(location, (ObjectLabels.Cluster, TranslatedSpec.CreateText(location, clusterName)));
        var term = TranslatedSpec.CreateMapping(
            location,
            ("labelSelector", TranslatedSpec.CreateMapping(location, ("matchLabels", memberLabels))),
            ("topologyKey", TranslatedSpec.CreateText(location, "kubernetes.io/hostname"))
        );
        translated.SetField(
            TranslatedSpec.CreateList(location, term),
            pod.GetPath("antiAffinity"),
            "affinity",
            "podAntiAffinity",
            "requiredDuringSchedulingIgnoredDuringExecution"
        );
    }

    private static void TranslateClaim(SpecSection pod, TranslatedSpec translated)
    {
        if (pod.GetSection("persistentVolumeClaimSpec") is not { } claim)
        {
            return;
        }

        translated.SetField(TranslatedSpec.CreateMapping(claim.Location), pod.GetPath("persistentVolumeClaimSpec"), "storage");
        translated.SetOriginPath("spec.storage.size", $"{pod.GetPath("persistentVolumeClaimSpec")}.resources.requests.storage");
        translated.CopyField(claim, "storageClassName", "storage", "storageClassName");
        if (claim.GetSection("resources") is { } resources)
        {
            if (resources.GetSection("requests") is { } requests)
            {
                translated.CopyField(requests, "storage", "storage", "size");
            }

            WarnIfSet(resources, "limits", "ignored, because only the storage request determines the size of a PVC");
        }

        string[] unsupportedFieldNames = ["dataSource", "dataSourceRef", "selector", "volumeMode", "volumeName"];
        foreach (var fieldName in unsupportedFieldNames)
        {
            RejectIfSet(
                claim,
                fieldName,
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
        var otherVariables = new List<(YamlNode Item, string Path)>();
        foreach (var (variable, path) in pod.GetItems("etcdEnv"))
        {
            if (variable is YamlMapping mapping && FindFlagName(mapping) is { } flagName)
            {
                flags.AddRange(ReadFlagIfSet(flagName, new Fields(mapping, path, pod.Findings)));
            }
            else
            {
                otherVariables.Add((variable, path));
            }
        }

        ForeignFlag.AddToSpec(translated, flags);
        if (otherVariables.Count > 0)
        {
            AddContainerVariables(pod, translated, otherVariables);
        }
    }

    /// <summary>Returns the etcd flag that an environment variable sets, or null if its name does not start with <c>ETCD_</c>.</summary>
    private static string? FindFlagName(YamlMapping variable)
    {
        const string Prefix = "ETCD_";
        if (variable["name"] is YamlScalar { Text: var variableName } && variableName.StartsWith(Prefix, StringComparison.Ordinal))
        {
#pragma warning disable CA1308 // Flags are in lower case.
            return variableName[Prefix.Length..].Replace('_', '-').ToLowerInvariant();
#pragma warning restore CA1308
        }

        return null;
    }

    private static ForeignFlag[] ReadFlagIfSet(string flagName, Fields variableFields)
    {
        var reader = CreateReader(variableFields.Findings);
        var variable = reader.OpenSection(variableFields, "CoreOsVariable");
        var flagValue = variable["value"].Text;
        RejectIfSet(
            variable,
            "valueFrom",
            "not supported for ETCD_ variables, because etcd flags must be set directly in the manifest. Use value instead of valueFrom"
        );
        reader.ValidateRemainingFields(variable);

        // etcd treats an empty variable as unset.
        if (string.IsNullOrEmpty(flagValue))
        {
            return [];
        }

        return [new ForeignFlag(flagName, flagValue, variable.GetLocation("value"), variableFields.Path)];
    }

    private static void AddContainerVariables(
        SpecSection pod,
        TranslatedSpec translated,
        List<(YamlNode Item, string Path)> variablesWithPaths
    )
    {
        var location = pod.GetLocation("etcdEnv");
        var variables = TranslatedSpec.CreateList(location, variablesWithPaths.Select(variable => variable.Item));
        var container = TranslatedSpec.CreateMapping(location, ("name", TranslatedSpec.CreateText(location, "etcd")), ("env", variables));
        translated.SetField(TranslatedSpec.CreateList(location, container), pod.GetPath("etcdEnv"), "podTemplate", "spec", "containers");
        for (var index = 0; index < variablesWithPaths.Count; index++)
        {
            translated.SetOriginPath($"spec.podTemplate.spec.containers[0].env[{index}]", variablesWithPaths[index].Path);
        }
    }
}
