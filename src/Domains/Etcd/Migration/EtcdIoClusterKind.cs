using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// Reads the <c>EtcdCluster</c> kind of the etcd-io operator
/// (https://github.com/etcd-io/etcd-operator/blob/main/api/v1alpha1/etcdcluster_types.go).
/// </summary>
internal sealed class EtcdIoClusterKind : OtherClusterKind
{
    /// <summary>The default lifetime of a certificate that etcd-io's operator issues itself.</summary>
    private const string DefaultDuration = "365d";

    public override string ApiGroup => "operator.etcd.io";

    protected override string OperatorName => "the etcd-io etcd-operator";

    protected override string SpecType => "EtcdIoSpec";

    protected override void Translate(SpecSection spec, TranslatedSpec translated, string clusterName)
    {
        translated.CopyField(spec, "size", "size");
        translated.CopyField(spec, "imageRegistry", "image", "repository");
        TranslateVersion(spec, translated);
        TranslateStorage(spec, translated);
        TranslateTls(spec, translated);
        ForeignFlag.AddToSpec(translated, ParseCommandLineFlags(spec));
        if (spec.GetSection("podTemplate") is { } template)
        {
            TranslatePodTemplate(template, translated, clusterName);
        }
    }

    private static void TranslatePodTemplate(SpecSection template, TranslatedSpec translated, string clusterName)
    {
        if (template.GetSection("metadata") is { } metadata)
        {
            translated.CopyField(metadata, "labels", "podLabels");
            translated.CopyField(metadata, "annotations", "podAnnotations");
        }

        if (template.GetSection("spec") is { } pod)
        {
            translated.CopyField(pod, "nodeSelector", "nodeSelector");
            translated.CopyField(pod, "tolerations", "tolerations");
            if (pod.Has("affinity"))
            {
                var selectors = new MemberSelectors(
                    ("app", clusterName, ObjectLabels.Cluster),
                    ("controller", clusterName, ObjectLabels.Cluster)
                );
                translated.SetField(selectors.Translate(pod.Mapping["affinity"]!), pod.GetPath("affinity"), "affinity");
            }
        }
    }

    /// <summary>
    /// Translates <c>version</c>. The etcd-io operator uses this field as the image tag, so the field's format depends on the image.
    /// </summary>
    private static void TranslateVersion(SpecSection spec, TranslatedSpec translated)
    {
        translated.CopyField(spec, "version", "version");
        if (spec.Mapping["version"] is not YamlScalar { Type: ScalarType.Text } imageTag)
        {
            return;
        }

        if (EtcdImage.ParseTagVersion(imageTag.Text) is not { } version)
        {
            return;
        }

        var isOfficialTagFormat = imageTag.Text == $"v{version}";
        if (!isOfficialTagFormat)
        {
            translated.SetField(TranslatedSpec.CreateText(imageTag.Location, version.ToString()), spec.GetPath("version"), "version");
            translated.SetField(imageTag, spec.GetPath("version"), "image", "tag");
        }
    }

    private static void TranslateStorage(SpecSection spec, TranslatedSpec translated)
    {
        if (spec.GetSection("storageSpec") is not { } storage)
        {
            translated.SetField(TranslatedSpec.CreateScalar(spec.Location, "true"), spec.GetPath("storageSpec"), "storage", "ephemeral");
            return;
        }

        translated.SetField(TranslatedSpec.CreateMapping(storage.Location), spec.GetPath("storageSpec"), "storage");
        translated.SetOriginPath("spec.storage.size", storage.GetPath("volumeSizeRequest"));
        translated.CopyField(storage, "volumeSizeRequest", "storage", "size");
        translated.CopyField(storage, "storageClassName", "storage", "storageClassName");
        WarnIfSet(storage, "volumeSizeLimit", "ignored, because only the storage request determines the size of a PVC");
        if (storage["accessModes"].Text == "ReadWriteMany")
        {
            RejectIfSet(
                storage,
                "accessModes",
                "shared volumes are not supported, because each member has its own PVC. Use ReadWriteOnce and remove pvcName"
            );
        }
    }

    private static void TranslateTls(SpecSection spec, TranslatedSpec translated)
    {
        if (spec.GetSection("tls") is not { } tls)
        {
            return;
        }

        translated.SetField(TranslatedSpec.CreateText(tls.Location, DefaultDuration), spec.GetPath("tls"), "tls", "duration");
        var provider = tls["provider"].Text;
        if (provider is not (null or "" or "auto"))
        {
            RejectIfSet(
                tls,
                "provider",
                $"certificate provider {DisplayText.Quote(provider)} is not supported. Configure the provider to store the "
                    + $"certificates or the CA in Secrets. Then rewrite the manifest as {NativeApiVersion} and set "
                    + "spec.tls.certificates or spec.tls.issuer (see docs/etcd/tls.md)"
            );
            return;
        }

        spec.Warn(
            "tls",
            "clients must use the certificate in Secret NAME-client-tls, even if they connected without TLS under the etcd-io "
                + "etcd-operator (see docs/etcd/tls.md)",
            EtcdValidationRules.Tls
        );
        if (tls.GetSection("providerCfg")?.GetSection("autoCfg") is { } autoConfig)
        {
            TranslateCertificates(autoConfig, translated);
        }
    }

    private static void TranslateCertificates(SpecSection autoConfig, TranslatedSpec translated)
    {
        translated.CopyField(autoConfig, "validityDuration", "tls", "duration");
        WarnIfSet(autoConfig, "commonName", "ignored, because the operator names each certificate after its member");
        WarnIfSet(autoConfig, "organizations", "ignored, because the operator names each certificate after its member");
        RejectIfSet(
            autoConfig,
            "caBundleSecret",
            "not supported. By default, members trust a CA that the operator generates. To use your own CA, set "
                + $"spec.tls.issuer in a {NativeApiVersion} manifest (see docs/etcd/tls.md)"
        );
        if (autoConfig.GetSection("altNames") is { } names)
        {
            var altNames = names.GetItems("dnsNames").Concat(names.GetItems("ipAddresses"));
            translated.SetField(
                TranslatedSpec.CreateList(names.Location, altNames.Select(name => name.Item)),
                autoConfig.GetPath("altNames"),
                "tls",
                "subjectAltNames"
            );
        }
    }

    /// <summary>
    /// Parses <c>etcdOptions</c> like Go's flag package. A flag starts with one or two dashes, and its value follows "=" or is the next
    /// argument.
    /// </summary>
    private static List<ForeignFlag> ParseCommandLineFlags(SpecSection spec)
    {
        var flags = new List<ForeignFlag>();
        var canLastFlagTakeValue = false;
        foreach (var (argumentNode, path) in spec.GetItems("etcdOptions"))
        {
            if (spec.ReadNodeText(argumentNode, path, spec.GetAdvice("etcdOptions")) is not { } argument)
            {
                continue;
            }

            var isValueOfLastFlag = canLastFlagTakeValue && !argument.StartsWith('-');
            if (isValueOfLastFlag)
            {
                flags[^1] = flags[^1] with { Value = argument };
                canLastFlagTakeValue = false;
            }
            else
            {
                var nameAndValue = argument.TrimStart('-').Split('=', 2);
                var hasInlineValue = nameAndValue.Length > 1;
                var flagValue = hasInlineValue ? nameAndValue[1] : "true";
                flags.Add(new ForeignFlag(nameAndValue[0], flagValue, argumentNode.Location, path));
                canLastFlagTakeValue = !hasInlineValue;
            }
        }

        return flags;
    }
}
