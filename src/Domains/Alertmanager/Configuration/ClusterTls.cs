using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Renders the file for <c>--cluster.tls-config</c>, which encrypts gossip traffic between replicas
/// (https://github.com/prometheus/alertmanager/blob/main/docs/https.md#gossip-traffic). Each replica acts as both a TLS server and a TLS
/// client.
/// </summary>
internal static class ClusterTls
{
    /// <summary>The flag that makes a replica accept encrypted gossip only.</summary>
    public const string Flag = "--cluster.tls-config=";

    public const string VolumeName = "cluster-tls-config";

    private const string Folder = "/etc/alertmanager/cluster_tls_config";

    /// <summary>Renders the file, or returns null if <c>spec.clusterTLS</c> is not set.</summary>
    public static PodFile? Render(SpecNode spec, AlertmanagerVersion version)
    {
        var tls = spec["clusterTLS"];
        if (tls.IsBlank)
        {
            return null;
        }

        var mountedEntries = new NamedEntries(Folder);
        var tlsConfig = new ConfigMapping
        {
            { "tls_server_config", ServerTls.Render(tls["server"], "clusterTLS.server", mountedEntries, "server_tls/") },
            { "tls_client_config", RenderClient(tls["client"], version, mountedEntries) },
        };
        return new(
            "gitops-operator.dev/cluster-tls-config",
            Folder,
            "cluster-tls-config.yaml",
            ConfigWriter.Write(tlsConfig),
            mountedEntries.All
        );
    }

    private static ConfigMapping RenderClient(SpecNode tls, AlertmanagerVersion version, NamedEntries mountedEntries)
    {
        var clientConfig = new ConfigMapping();
        (string Key, string Field, string Role)[] fileSettings =
        [
            ("cert_file", "cert", MountedEntry.Certificate),
            ("key_file", "keySecret", MountedEntry.PrivateKey),
            ("ca_file", "ca", MountedEntry.Authority),
        ];
        foreach (var (key, field, role) in fileSettings)
        {
            var filePath = mountedEntries.RegisterFile(tls, "clusterTLS.client", field, role, "client_tls/");
            if (filePath is not null)
            {
                clientConfig.Add(key, filePath);
            }
        }

        clientConfig.CopyNonEmpty("server_name", tls["serverName"]);
        clientConfig.Copy("insecure_skip_verify", tls["insecureSkipVerify"]);

        (string Key, string Field)[] versionSettings = [("min_version", "minVersion"), ("max_version", "maxVersion")];
        foreach (var (key, field) in versionSettings)
        {
            var firstSupportingVersion = VersionGates.FindMinVersion("TlsConfig", field);
            if (firstSupportingVersion is null || version >= firstSupportingVersion.Value)
            {
                clientConfig.CopyNonEmpty(key, tls[field]);
            }
        }

        return clientConfig;
    }
}
