using static GitOpsOperator.Domains.Prometheus.Configuration.Discovery.DiscoveryBuilders;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Discovery;

/// <summary>
/// Maps a service discovery field of a ScrapeConfig to the Prometheus configuration. The settings are rendered in the listed order.
/// </summary>
/// <param name="Field">The field name in the manifest.</param>
/// <param name="Key">The key in the Prometheus configuration.</param>
internal sealed record ServiceDiscovery(string Field, string Key, params ImmutableArray<DiscoveryPart> Parts)
{
    /// <summary>All service discoveries, in the order in which a job lists them.</summary>
    public static readonly ImmutableArray<ServiceDiscovery> All =
    [
        new("staticConfigs", "static_configs", CopyRequired("targets", "targets"), entry =>
            entry.Rendered.Add("labels", RenderLabels(entry))
        ),
        new("fileSDConfigs", "file_sd_configs", CopyRequired("files", "files"), RefreshInterval),
        new(
            "httpSDConfigs",
            "http_sd_configs",
            BasicAuth,
            Authorization,
            Tls,
            Proxy,
            OAuth2,
            CopyRequiredText("url", "url"),
            RefreshInterval,
            FollowRedirects,
            EnableHttp2
        ),
        KubernetesObjects.Discovery,
        .. RegistryDiscoveries.All,
        .. CloudDiscoveries.All,
    ];

    public void AddTo(ConfigMapping job, RenderingContext context, MonitorObject scrapeConfig)
    {
        var entries = scrapeConfig.Spec[Field];
        if (entries.Count > 0)
        {
            var renderedEntries = entries.Items.Select(source => RenderEntry(context, scrapeConfig.Namespace, source));
            job.Add(Key, new ConfigSequence(renderedEntries));
        }
    }

    private ConfigMapping RenderEntry(RenderingContext context, string namespaceName, SpecNode source)
    {
        var entry = new DiscoveryEntry(new ConfigMapping(), context, namespaceName, source);
        foreach (var addSetting in Parts)
        {
            addSetting(entry);
        }

        return entry.Rendered;
    }

    private static ConfigNode RenderLabels(DiscoveryEntry entry) =>
        entry.Source["labels"].Exists ? CopiedFields.Copy(entry.Source["labels"]) : new ConfigMapping();
}
