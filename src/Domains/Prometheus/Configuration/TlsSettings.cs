namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Renders <c>tls_config</c>. A certificate can come from a Secret or ConfigMap, which the operator mounts as a file. It can also come from
/// a file that already exists in the pod.
/// </summary>
/// <param name="AllowsFiles">
/// True if the settings may refer to files in the pod, such as <c>caFile</c>. False to allow only Secrets and ConfigMaps.
/// </param>
internal readonly record struct TlsSettings(SpecNode Tls, SpecNode Defaults, bool AllowsFiles)
{
    /// <summary>The folder in which certificates and keys are mounted. prometheus-operator uses the same path.</summary>
    public const string AssetFolder = "/etc/prometheus/certs";

    /// <summary>Reads TLS settings whose certificates come only from Secrets and ConfigMaps.</summary>
    public static TlsSettings FromSecrets(SpecNode tls) => new(tls, default, AllowsFiles: false);

    public static TlsSettings WithFiles(SpecNode tls) => new(tls, default, AllowsFiles: true);

    /// <summary>Returns the TLS settings of a job. The scrape class supplies defaults for the settings that the job omits.</summary>
    public static TlsSettings ResolveForJob(SpecNode tls, SpecNode scrapeClass)
    {
        var defaults = scrapeClass["tlsConfig"];
        return tls.Exists ? new(tls, defaults, AllowsFiles: true) : new(defaults, default, AllowsFiles: true);
    }

    /// <summary>Works like <see cref="ResolveForJob"/>, but treats empty TLS settings as absent.</summary>
    public static TlsSettings ResolveForJobUnlessBlank(SpecNode tls, SpecNode scrapeClass) =>
        ResolveForJob(tls.IsBlank ? default : tls, scrapeClass);

    public void AddTo(ConfigMapping target, RenderingContext context, string namespaceName)
    {
        if (!Tls.Exists)
        {
            return;
        }

        var rendered = new ConfigMapping();
        rendered.Copy("insecure_skip_verify", Tls["insecureSkipVerify"]);
        AddCertificate(rendered, context, namespaceName, "ca", Tls["ca"]);
        AddCertificate(rendered, context, namespaceName, "cert", Tls["cert"]);
        if (Tls["keySecret"].Exists)
        {
            AddInlineOrAsFile(rendered, context, "key", isSecret: true, namespaceName, Tls["keySecret"]);
        }

        rendered.CopyNonEmpty("server_name", Tls["serverName"]);
        rendered.Copy(context, VersionGates.Access.TlsMinVersion, Tls["minVersion"]);
        rendered.Copy(context, VersionGates.Access.TlsMaxVersion, Tls["maxVersion"]);
        if (AllowsFiles)
        {
            AddFilePath(rendered, "ca_file", "caFile", hasSecretOrConfigMap: !Tls["ca"].IsBlank);
            AddFilePath(rendered, "cert_file", "certFile", hasSecretOrConfigMap: !Tls["cert"].IsBlank);
            AddFilePath(rendered, "key_file", "keyFile", hasSecretOrConfigMap: Tls["keySecret"].Exists);
        }

        target.Add("tls_config", rendered);
    }

    private void AddFilePath(ConfigMapping rendered, string key, string field, bool hasSecretOrConfigMap)
    {
        var defaultFile = hasSecretOrConfigMap ? null : Defaults[field].NonEmptyText;
        var filePath = Tls[field].NonEmptyText ?? defaultFile;
        if (filePath is not null)
        {
            rendered.Add(key, filePath);
        }
    }

    private static void AddCertificate(
        ConfigMapping rendered,
        RenderingContext context,
        string namespaceName,
        string key,
        SpecNode reference
    )
    {
        var isSecret = reference["secret"].Exists;
        var selector = isSecret ? reference["secret"] : reference["configMap"];
        if (selector.Exists)
        {
            AddInlineOrAsFile(rendered, context, key, isSecret, namespaceName, selector);
        }
    }

    private static void AddInlineOrAsFile(
        ConfigMapping rendered,
        RenderingContext context,
        string key,
        bool isSecret,
        string namespaceName,
        SpecNode selector
    )
    {
        if (!context.Input.Options.InlineTls)
        {
            var fileName = context.RegisterFile(isSecret, namespaceName, selector);
            rendered.Add(key + "_file", $"{AssetFolder}/{fileName}");
            return;
        }

        var value = isSecret ? context.ReadSecret(namespaceName, selector) : context.ReadConfigMap(namespaceName, selector);
        if (value is not null)
        {
            rendered.Add(key, value);
        }
    }
}
