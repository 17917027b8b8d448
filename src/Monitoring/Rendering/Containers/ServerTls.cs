using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>
/// Renders the TLS settings of a server (https://prometheus.io/docs/prometheus/latest/configuration/https/). The server rereads its
/// certificates for each connection, so renewing a certificate does not require a restart.
/// </summary>
public static class ServerTls
{
    /// <param name="sectionName">The section's name in validation messages, such as <c>web.tlsConfig</c>.</param>
    public static ConfigMapping Render(SpecNode tls, string sectionName, NamedEntries entries, string subfolder = "")
    {
        var tlsConfig = new ConfigMapping();
        void AddFilePath(string key, string pathField, string entryField, string role)
        {
            var path = tls[pathField].NonEmptyText;
            path ??= entries.RegisterFile(tls, sectionName, entryField, role, subfolder);
            if (path is not null)
            {
                tlsConfig.Add(key, path);
            }
        }
        AddFilePath("cert_file", "certFile", "cert", MountedEntry.Certificate);
        AddFilePath("key_file", "keyFile", "keySecret", MountedEntry.PrivateKey);
        tlsConfig.CopyNonEmpty("client_auth_type", tls["clientAuthType"]);
        AddFilePath("client_ca_file", "clientCAFile", "client_ca", MountedEntry.Authority);
        tlsConfig.CopyNonEmpty("min_version", tls["minVersion"]);
        tlsConfig.CopyNonEmpty("max_version", tls["maxVersion"]);
        tlsConfig.CopyNonEmpty("cipher_suites", tls["cipherSuites"]);
        tlsConfig.Copy("prefer_server_cipher_suites", tls["preferServerCipherSuites"]);
        tlsConfig.CopyNonEmpty("curve_preferences", tls["curvePreferences"]);
        return tlsConfig;
    }
}
