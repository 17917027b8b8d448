using GitOpsOperator.Domains.Etcd.Spec;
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

    protected override string Project => "the etcd-io etcd-operator";

    protected override string SpecType => "EtcdIoSpec";

    protected override void Translate(SpecSection spec, TranslatedSpec translated, string cluster)
    {
        translated.Take(spec, "size", "size");
        translated.Take(spec, "imageRegistry", "image", "repository");
        TranslateVersion(spec, translated);
        TranslateStorage(spec, translated);
        TranslateTls(spec, translated);
        ForeignFlag.Put(translated, ReadOptions(spec));
        if (spec.GetSection("podTemplate") is not { } template)
        {
            return;
        }

        if (template.GetSection("metadata") is { } metadata)
        {
            translated.Take(metadata, "labels", "podLabels");
            translated.Take(metadata, "annotations", "podAnnotations");
        }

        if (template.GetSection("spec") is { } pod)
        {
            translated.Take(pod, "nodeSelector", "nodeSelector");
            translated.Take(pod, "tolerations", "tolerations");
            if (pod.Has("affinity"))
            {
                var selectors = new MemberSelectors(("app", cluster, ObjectLabels.Cluster), ("controller", cluster, ObjectLabels.Cluster));
                translated.Put(selectors.Translate(pod.Mapping["affinity"]!), pod.PathOf("affinity"), "affinity");
            }
        }
    }

    /// <summary>
    /// Translates <c>version</c>. The etcd-io operator uses this field as the image tag, so the field's format depends on the image.
    /// </summary>
    private static void TranslateVersion(SpecSection spec, TranslatedSpec translated)
    {
        translated.Take(spec, "version", "version");
        if (
            spec.Mapping["version"] is YamlScalar { Type: ScalarType.Text, Text: var tag } scalar
            && EtcdImage.VersionIn(tag) is { } version
            && tag != $"v{version}"
        )
        {
            translated.Put(TranslatedSpec.Text(scalar.Location, version.ToString()), spec.PathOf("version"), "version");
            translated.Put(scalar, spec.PathOf("version"), "image", "tag");
        }
    }

    private static void TranslateStorage(SpecSection spec, TranslatedSpec translated)
    {
        if (spec.GetSection("storageSpec") is not { } storage)
        {
            translated.Put(TranslatedSpec.Value(spec.Location, "true"), spec.PathOf("storageSpec"), "storage", "ephemeral");
            return;
        }

        translated.Put(TranslatedSpec.Mapping(storage.Location), spec.PathOf("storageSpec"), "storage");
        translated.SetOriginPath("spec.storage.size", storage.PathOf("volumeSizeRequest"));
        translated.Take(storage, "volumeSizeRequest", "storage", "size");
        translated.Take(storage, "storageClassName", "storage", "storageClassName");
        PassOver(storage, "volumeSizeLimit", "ignored, because only the storage request determines the size of a PVC");
        if (storage["accessModes"].Text == "ReadWriteMany")
        {
            Refuse(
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

        translated.Put(TranslatedSpec.Text(tls.Location, DefaultDuration), spec.PathOf("tls"), "tls", "duration");
        var provider = tls["provider"].Text;
        if (provider is not (null or "" or "auto"))
        {
            Refuse(
                tls,
                "provider",
                $"certificate provider {DisplayText.Quoted(provider)} is not supported. Configure the provider to store the "
                    + $"certificates or the CA in Secrets. Then rewrite the manifest as {OwnApiVersion} and set "
                    + "spec.tls.certificates or spec.tls.issuer (see docs/etcd/tls.md)"
            );
            return;
        }

        spec.Warn(
            "tls",
            "clients must use the certificate in Secret NAME-client-tls, even if they connected without TLS under the etcd-io "
                + "etcd-operator (see docs/etcd/tls.md)",
            EtcdRules.Tls
        );
        if (tls.GetSection("providerCfg") is { } configuration)
        {
            if (configuration.GetSection("autoCfg") is { } auto)
            {
                TranslateCertificates(auto, translated);
            }
        }
    }

    private static void TranslateCertificates(SpecSection auto, TranslatedSpec translated)
    {
        translated.Take(auto, "validityDuration", "tls", "duration");
        PassOver(auto, "commonName", "ignored, because the operator names each certificate after its member");
        PassOver(auto, "organizations", "ignored, because the operator names each certificate after its member");
        Refuse(
            auto,
            "caBundleSecret",
            "not supported. By default, members trust a CA that the operator generates. To use your own CA, set "
                + $"spec.tls.issuer in a {OwnApiVersion} manifest (see docs/etcd/tls.md)"
        );
        if (auto.GetSection("altNames") is { } names)
        {
            var all = names.GetItems("dnsNames").Concat(names.GetItems("ipAddresses"));
            translated.Put(
                TranslatedSpec.List(names.Location, all.Select(name => name.Item)),
                auto.PathOf("altNames"),
                "tls",
                "subjectAltNames"
            );
        }
    }

    /// <summary>
    /// Parses <c>etcdOptions</c> like Go's flag package. A flag starts with one or two dashes, and its value follows "=" or is the next
    /// argument.
    /// </summary>
    private static IEnumerable<ForeignFlag> ReadOptions(SpecSection spec)
    {
        ForeignFlag? last = null;
        foreach (var (item, path) in spec.GetItems("etcdOptions"))
        {
            if (spec.TextOf(item, path, spec.GetAdvice("etcdOptions")) is not { } text)
            {
                continue;
            }

            if (!text.StartsWith('-') && last is not null)
            {
                yield return last with
                {
                    Value = text,
                };
                last = null;
                continue;
            }

            if (last is not null)
            {
                yield return last;
            }

            var parts = text.TrimStart('-').Split('=', 2);
            var flag = new ForeignFlag(parts[0], parts.Length > 1 ? parts[1] : "true", item.Location, path);
            last = parts.Length == 1 ? flag : null;
            if (last is null)
            {
                yield return flag;
            }
        }

        if (last is not null)
        {
            yield return last;
        }
    }
}
