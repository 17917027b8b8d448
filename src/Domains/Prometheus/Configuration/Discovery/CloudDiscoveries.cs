using static GitOpsOperator.Domains.Prometheus.Configuration.Discovery.DiscoveryBuilders;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Discovery;

internal static class CloudDiscoveries
{
    /// <summary>
    /// The minimum Prometheus version for some cloud discovery settings. prometheus-operator added these settings when it added support for
    /// this version. The settings are omitted for older versions, so that existing configurations do not change.
    /// </summary>
    private static readonly PrometheusVersion FirstWithClientSettings = PrometheusVersion.Parse("3.8.0");

    public static readonly ServiceDiscovery Ec2 = new(
        "ec2SDConfigs",
        "ec2_sd_configs",
        Proxy,
        CopyField("region", "region"),
        AccessKeys,
        CopyField("roleARN", "role_arn"),
        RefreshInterval,
        Port,
        AddEc2Filters,
        CopyField("followRedirects", VersionGates.Discovery.Ec2FollowRedirects),
        CopyField("enableHTTP2", VersionGates.Discovery.Ec2EnableHttp2),
        AddEc2Tls
    );

    public static readonly ServiceDiscovery Azure = new(
        "azureSDConfigs",
        "azure_sd_configs",
        RequireVersion(FirstWithClientSettings, BasicAuth, "basicAuth"),
        RequireVersion(FirstWithClientSettings, Authorization, "authorization"),
        RequireVersion(FirstWithClientSettings, OAuth2, "oauth2"),
        RequireVersion(FirstWithClientSettings, Proxy, "proxyUrl", "noProxy", "proxyFromEnvironment", "proxyConnectHeader"),
        CopyField("environment", "environment"),
        CopyField("authenticationMethod", "authentication_method"),
        CopyNonEmpty("subscriptionID", "subscription_id"),
        CopyField("tenantID", "tenant_id"),
        CopyField("clientID", "client_id"),
        CopyRequiredSecret("clientSecret", "client_secret"),
        CopyField("resourceGroup", "resource_group"),
        RefreshInterval,
        Port,
        CreateIgnoredFieldsWarner("followRedirects", "enableHTTP2", "tlsConfig")
    );

    public static readonly ServiceDiscovery Gce = new(
        "gceSDConfigs",
        "gce_sd_configs",
        CopyRequiredText("project", "project"),
        CopyRequiredText("zone", "zone"),
        CopyField("filter", "filter"),
        RefreshInterval,
        Port,
        CopyField("tagSeparator", "tag_separator")
    );

    public static readonly ServiceDiscovery OpenStack = new(
        "openstackSDConfigs",
        "openstack_sd_configs",
        CopyRequiredLowercase("role", "role"),
        CopyRequiredText("region", "region"),
        CopyField("identityEndpoint", "identity_endpoint"),
        CopyField("username", "username"),
        CopyField("userid", "userid"),
        CopyRequiredSecret("password", "password"),
        CopyField("domainName", "domain_name"),
        CopyField("domainID", "domain_id"),
        CopyField("projectName", "project_name"),
        CopyField("projectID", "project_id"),
        CopyField("applicationCredentialName", "application_credential_name"),
        CopyField("applicationCredentialId", "application_credential_id"),
        CopyRequiredSecret("applicationCredentialSecret", "application_credential_secret"),
        CopyField("allTenants", "all_tenants"),
        RefreshInterval,
        Port,
        CopyField("availability", "availability"),
        Tls
    );

    public static readonly ServiceDiscovery DigitalOcean = new(
        "digitalOceanSDConfigs",
        "digitalocean_sd_configs",
        Authorization,
        OAuth2,
        Proxy,
        FollowRedirects,
        EnableHttp2,
        Tls,
        Port,
        RefreshInterval
    );

    public static readonly ServiceDiscovery Linode = new(
        "linodeSDConfigs",
        "linode_sd_configs",
        Authorization,
        OAuth2,
        Proxy,
        Tls,
        Port,
        CopyField("region", "region"),
        EnableHttp2,
        CopyField("tagSeparator", "tag_separator"),
        RefreshInterval,
        FollowRedirects
    );

    public static readonly ServiceDiscovery Hetzner = new(
        "hetznerSDConfigs",
        "hetzner_sd_configs",
        BasicAuth,
        Authorization,
        OAuth2,
        Proxy,
        CopyRequiredLowercase("role", "role"),
        FollowRedirects,
        EnableHttp2,
        Tls,
        Port,
        RefreshInterval,
        CopyNonEmpty("labelSelector", VersionGates.Discovery.HetznerLabelSelector)
    );

    public static readonly ServiceDiscovery LightSail = new(
        "lightSailSDConfigs",
        "lightsail_sd_configs",
        BasicAuth,
        Authorization,
        Proxy,
        OAuth2,
        CopyField("region", "region"),
        CopyField("endpoint", "endpoint"),
        Port,
        RefreshInterval,
        AccessKeys,
        CopyField("roleARN", "role_arn"),
        Tls,
        FollowRedirects,
        EnableHttp2
    );

    public static readonly ServiceDiscovery OvhCloud = new(
        "ovhcloudSDConfigs",
        "ovhcloud_sd_configs",
        CopyRequiredText("applicationKey", "application_key"),
        CopySecretOrEmpty("applicationSecret", "application_secret"),
        CopySecretOrEmpty("consumerKey", "consumer_key"),
        AddOvhService,
        CopyField("endpoint", "endpoint"),
        RefreshInterval
    );

    public static readonly ServiceDiscovery Scaleway = new(
        "scalewaySDConfigs",
        "scaleway_sd_configs",
        CopyRequiredText("accessKey", "access_key"),
        CopySecretOrEmpty("secretKey", "secret_key"),
        CopyRequiredText("projectID", "project_id"),
        CopyRequiredLowercase("role", "role"),
        Port,
        CopyField("apiURL", "api_url"),
        CopyField("zone", "zone"),
        CopyField("nameFilter", "name_filter"),
        CopyNonEmpty("tagsFilter", "tags_filter"),
        RefreshInterval,
        Proxy,
        Tls,
        FollowRedirects,
        EnableHttp2
    );

    public static readonly ServiceDiscovery Ionos = new(
        "ionosSDConfigs",
        "ionos_sd_configs",
        Authorization,
        RequireVersion(FirstWithClientSettings, OAuth2, "oauth2"),
        Proxy,
        Tls,
        CopyRequiredText("datacenterID", "datacenter_id"),
        FollowRedirects,
        EnableHttp2,
        Port,
        RefreshInterval
    );

    public static readonly ImmutableArray<ServiceDiscovery> All =
    [
        Ec2,
        Azure,
        Gce,
        OpenStack,
        DigitalOcean,
        Linode,
        Hetzner,
        LightSail,
        OvhCloud,
        Scaleway,
        Ionos,
    ];

    private static void AddEc2Filters(DiscoveryEntry entry)
    {
        if (entry.Source["filters"].Count > 0 && entry.Context.IsSupportedOrWarn(VersionGates.Discovery.Ec2Filters))
        {
            Filters(entry);
        }
    }

    private static void AddEc2Tls(DiscoveryEntry entry)
    {
        if (entry.Source["tlsConfig"].Exists && entry.Context.IsSupportedOrWarn(VersionGates.Discovery.Ec2Tls))
        {
            Tls.Invoke(entry);
        }
    }

    private static void AddOvhService(DiscoveryEntry entry)
    {
        switch (entry.Source["service"].Text)
        {
            case "VPS":
                entry.Rendered.Add("service", "vps");
                break;
            case "DedicatedServer":
                entry.Rendered.Add("service", "dedicated_server");
                break;
            case var service:
                entry.Context.Warn($"ignoring unknown service {service}. Use VPS or DedicatedServer");
                break;
        }
    }
}
