using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Pods;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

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

        var entries = new NamedEntries(Folder);
        var text = new ConfigMapping
        {
            { "tls_server_config", ServerTls.Render(tls["server"], "clusterTLS.server", entries, "server_tls/") },
            { "tls_client_config", RenderClient(tls["client"], version, entries) },
        };
        return new("gitops-operator.dev/cluster-tls-config", Folder, "cluster-tls-config.yaml", ConfigWriter.Write(text), entries.All);
    }

    private static ConfigMapping RenderClient(SpecNode tls, AlertmanagerVersion version, NamedEntries entries)
    {
        var rendered = new ConfigMapping();
        AddFile("cert_file", "cert", MountedEntry.Certificate);
        AddFile("key_file", "keySecret", MountedEntry.PrivateKey);
        AddFile("ca_file", "ca", MountedEntry.Authority);
        rendered.CopyNonEmpty("server_name", tls["serverName"]);
        rendered.Copy("insecure_skip_verify", tls["insecureSkipVerify"]);
        foreach (var (key, field) in ((string, string)[])[("min_version", "minVersion"), ("max_version", "maxVersion")])
        {
            var isSupported = VersionGates.FindMinVersion("TlsConfig", field) is not { } minVersion || version >= minVersion;
            if (isSupported)
            {
                rendered.CopyNonEmpty(key, tls[field]);
            }
        }

        return rendered;

        void AddFile(string key, string field, string role)
        {
            if (entries.RegisterFile(tls, "clusterTLS.client", field, role, "client_tls/") is { } path)
            {
                rendered.Add(key, path);
            }
        }
    }
}
