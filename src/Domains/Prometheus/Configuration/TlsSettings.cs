using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Renders <c>tls_config</c>. A certificate can come from a Secret or ConfigMap, which the operator mounts as a file. It can also come from
/// a file that already exists in the pod.
/// </summary>
/// <param name="Files">
/// True if the settings may refer to files in the pod, such as <c>caFile</c>. False to allow only Secrets and ConfigMaps.
/// </param>
internal readonly record struct TlsSettings(SpecNode Tls, SpecNode Defaults, bool Files)
{
    /// <summary>The folder in which certificates and keys are mounted. prometheus-operator uses the same path.</summary>
    public const string AssetFolder = "/etc/prometheus/certs";

    /// <summary>Reads TLS settings whose certificates come only from Secrets and ConfigMaps.</summary>
    public static TlsSettings FromSecrets(SpecNode tls) => new(tls, default, Files: false);

    public static TlsSettings WithFiles(SpecNode tls) => new(tls, default, Files: true);

    /// <summary>Returns the TLS settings of a job. The scrape class supplies defaults for the settings that the job omits.</summary>
    public static TlsSettings ResolveForJob(SpecNode tls, SpecNode scrapeClass)
    {
        var defaults = scrapeClass["tlsConfig"];
        return tls.Exists ? new(tls, defaults, Files: true) : new(defaults, default, Files: true);
    }

    /// <summary>Works like <see cref="ResolveForJob"/>, but treats empty TLS settings as absent.</summary>
    public static TlsSettings ResolveForJobUnlessBlank(SpecNode tls, SpecNode scrapeClass) =>
        ResolveForJob(tls.IsBlank ? default : tls, scrapeClass);

    public void AddTo(ConfigMapping target, RenderingContext context, string space)
    {
        if (!Tls.Exists)
        {
            return;
        }

        var rendered = new ConfigMapping();
        rendered.Copy("insecure_skip_verify", Tls["insecureSkipVerify"]);
        AddAsset(rendered, context, space, "ca", Tls["ca"]);
        AddAsset(rendered, context, space, "cert", Tls["cert"]);
        if (Tls["keySecret"].Exists)
        {
            AddValue(rendered, context, "key", isSecret: true, space, Tls["keySecret"]);
        }

        rendered.CopyNonEmpty("server_name", Tls["serverName"]);
        rendered.Copy(context, VersionGates.Access.TlsMinVersion, Tls["minVersion"]);
        rendered.Copy(context, VersionGates.Access.TlsMaxVersion, Tls["maxVersion"]);
        if (Files)
        {
            AddFile(rendered, "ca_file", "caFile", hasAsset: !Tls["ca"].IsBlank);
            AddFile(rendered, "cert_file", "certFile", hasAsset: !Tls["cert"].IsBlank);
            AddFile(rendered, "key_file", "keyFile", hasAsset: Tls["keySecret"].Exists);
        }

        target.Add("tls_config", rendered);
    }

    private void AddFile(ConfigMapping rendered, string key, string field, bool hasAsset)
    {
        if ((Tls[field].NonEmptyText ?? (hasAsset ? null : Defaults[field].NonEmptyText)) is { } file)
        {
            rendered.Add(key, file);
        }
    }

    private static void AddAsset(ConfigMapping rendered, RenderingContext context, string space, string key, SpecNode choice)
    {
        if (choice["secret"].Exists || choice["configMap"].Exists)
        {
            AddValue(
                rendered,
                context,
                key,
                choice["secret"].Exists,
                space,
                choice["secret"].Exists ? choice["secret"] : choice["configMap"]
            );
        }
    }

    private static void AddValue(
        ConfigMapping rendered,
        RenderingContext context,
        string key,
        bool isSecret,
        string space,
        SpecNode selector
    )
    {
        if (!context.Input.Options.InlineTls)
        {
            rendered.Add(key + "_file", $"{AssetFolder}/{context.File(isSecret, space, selector)}");
        }
        else if ((isSecret ? context.Secret(space, selector) : context.ConfigMap(space, selector)) is { } value)
        {
            rendered.Add(key, value);
        }
    }
}
