using static GitOpsOperator.Domains.Prometheus.Configuration.Discovery.DiscoveryBuilders;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Discovery;

internal static class RegistryDiscoveries
{
    public static readonly ServiceDiscovery Consul = new(
        "consulSDConfigs",
        "consul_sd_configs",
        BasicAuth,
        Authorization,
        OAuth2,
        Proxy,
        Tls,
        CopyRequiredText("server", "server"),
        CopyField("pathPrefix", "path_prefix"),
        CopyRequiredSecret("tokenRef", "token"),
        CopyField("datacenter", "datacenter"),
        CopyField("namespace", "namespace"),
        CopyField("partition", "partition"),
        CopyLowercase("scheme", "scheme"),
        CopyNonEmpty("services", "services"),
        CopyNonEmpty("tags", "tags"),
        CopyField("tagSeparator", "tag_separator"),
        CopyNonEmpty("nodeMeta", "node_meta"),
        CopyField("filter", "filter"),
        CopyField("healthFilter", "health_filter"),
        CopyField("allowStale", "allow_stale"),
        RefreshInterval,
        FollowRedirects,
        EnableHttp2
    );

    public static readonly ServiceDiscovery Dns = new(
        "dnsSDConfigs",
        "dns_sd_configs",
        CopyRequired("names", "names"),
        RefreshInterval,
        AddDnsType,
        Port
    );

    public static readonly ServiceDiscovery Kuma = new(
        "kumaSDConfigs",
        "kuma_sd_configs",
        BasicAuth,
        Authorization,
        OAuth2,
        Proxy,
        CopyRequiredText("server", "server"),
        FollowRedirects,
        EnableHttp2,
        Tls,
        RefreshInterval,
        CopyField("fetchTimeout", "fetch_timeout"),
        CopyField("clientID", "client_id")
    );

    public static readonly ServiceDiscovery Eureka = new(
        "eurekaSDConfigs",
        "eureka_sd_configs",
        BasicAuth,
        Authorization,
        OAuth2,
        Proxy,
        FollowRedirects,
        EnableHttp2,
        Tls,
        RefreshInterval,
        CopyNonEmpty("server", "server")
    );

    public static readonly ServiceDiscovery Docker = new(
        "dockerSDConfigs",
        "docker_sd_configs",
        Authorization,
        OAuth2,
        Proxy,
        BasicAuth,
        Filters,
        CopyRequiredText("host", "host"),
        Tls,
        Port,
        CopyField("hostNetworkingHost", "host_networking_host"),
        CopyField("matchFirstNetwork", VersionGates.Discovery.DockerMatchFirstNetwork),
        RefreshInterval,
        FollowRedirects,
        EnableHttp2
    );

    public static readonly ServiceDiscovery Nomad = new(
        "nomadSDConfigs",
        "nomad_sd_configs",
        BasicAuth,
        Authorization,
        OAuth2,
        Proxy,
        CopyRequiredText("server", "server"),
        CopyField("allowStale", "allow_stale"),
        CopyField("namespace", "namespace"),
        RefreshInterval,
        CopyField("region", "region"),
        CopyField("tagSeparator", "tag_separator"),
        FollowRedirects,
        EnableHttp2,
        Tls
    );

    public static readonly ServiceDiscovery DockerSwarm = new(
        "dockerSwarmSDConfigs",
        "dockerswarm_sd_configs",
        BasicAuth,
        Authorization,
        OAuth2,
        Proxy,
        Filters,
        CopyRequiredText("host", "host"),
        Tls,
        CopyRequiredLowercase("role", "role"),
        Port,
        RefreshInterval,
        FollowRedirects,
        EnableHttp2
    );

    public static readonly ServiceDiscovery PuppetDb = new(
        "puppetDBSDConfigs",
        "puppetdb_sd_configs",
        BasicAuth,
        Authorization,
        OAuth2,
        Proxy,
        CopyRequiredText("url", "url"),
        CopyRequiredText("query", "query"),
        CopyField("includeParameters", "include_parameters"),
        Port,
        RefreshInterval,
        FollowRedirects,
        Tls,
        EnableHttp2
    );

    public static readonly ImmutableArray<ServiceDiscovery> All = [Consul, Dns, Kuma, Eureka, Docker, Nomad, DockerSwarm, PuppetDb];

    private static void AddDnsType(DiscoveryEntry entry)
    {
        var gate = entry.Source["type"].Text switch
        {
            "MX" => VersionGates.Discovery.DnsTypeMx,
            "NS" => VersionGates.Discovery.DnsTypeNs,
            _ => null,
        };
        if (gate is null || entry.Context.IsSupportedOrWarn(gate))
        {
            entry.Rendered.Copy("type", entry.Source["type"]);
        }
    }
}
